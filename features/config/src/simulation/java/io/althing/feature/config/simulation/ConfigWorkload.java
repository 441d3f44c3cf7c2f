package io.althing.feature.config.simulation;

import io.althing.feature.config.service.ConfigPeriods;
import io.althing.feature.config.service.SentReleases;
import io.althing.feature.config.service.secret.Secrets;
import io.althing.feature.config.state.ConfigModule;
import io.althing.feature.config.state.ConfigReader;
import io.althing.simulation.Workload;
import io.althing.simulation.WorkloadContext;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.workload.ModuleClients;
import io.althing.store.StoreView;
import io.althing.store.command.Command;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Simulates editors and readers of configuration, and master keys that change. The members'
/// controllers report which releases were sent to readers. A run ends only after the controllers
/// have executed all due releases and rotated all data keys.
final class ConfigWorkload implements Workload {
    private static final int FIRST_CLIENT = 301;
    private static final ConfigPeriods PERIODS =
            new ConfigPeriods(Duration.ofSeconds(1), Duration.ofSeconds(2), Duration.ofSeconds(5));

    /// On average, one in this many uses of the master keys fails, until the simulator stops
    /// injecting faults.
    private static final int USES_PER_FAILURE = 10;

    private final WorkloadContext context;
    private final ConfigUsers requests;

    /// The [SentReleases] of each member's current process, keyed by member id.
    private final Map<Long, SentReleases> sent = new TreeMap<>();

    /// The cluster's time at which the simulator stopped injecting faults. The master key no longer
    /// changes after that.
    private long calmMillis = Long.MAX_VALUE;
    private long calmSteadyMillis;

    ConfigWorkload(WorkloadContext context) {
        this.context = context;
        this.requests = new ConfigUsers(context.cluster()::timeMillis);
    }

    @Override
    public <T> @Nullable T provide(Class<T> type, SimMember member) {
        if (type == Secrets.class) {
            var random = context.scheduler().randomness().of("secrets-" + member.incarnation(), member.id.value());
            var masterKeys = new SimulatedMasterKeys(
                    () -> isCalm() ? calmMillis : member.wallMillis(),
                    () -> !isCalm() && random.nextInt(USES_PER_FAILURE) == 0);
            return type.cast(new Secrets(masterKeys, random));
        }
        if (type == SentReleases.class) {
            sent.put(member.id.value(), new SentReleases());
            return type.cast(sent.get(member.id.value()));
        }
        return type == ConfigPeriods.class ? type.cast(PERIODS) : null;
    }

    @Override
    public void start() {
        int clients = context.conditions().configClients();
        new ModuleClients(context.scheduler(), context.recorder(), this::next, FIRST_CLIENT, clients).start();
    }

    /// Returns the next request. Before that, it simulates a program that reads a file over a
    /// protocol without reports.
    private Command next(StoreView store, RandomGenerator random) {
        context.recorder().anyMember(random).ifPresent(member -> {
            var id = ConfigUsers.NAMESPACES.get(random.nextInt(ConfigUsers.NAMESPACES.size()));
            var config = reader(member).read(id, ConfigUsers.TESTER);
            var collection = sent.get(member.id.value());
            if (config != null && collection != null) {
                collection.add(ConfigUsers.TESTER, config);
            }
        });
        return requests.next(store, random);
    }

    private static ConfigReader reader(SimMember member) {
        return new ConfigReader(member.member().store().keys(ConfigModule.NUMBER));
    }

    private boolean isCalm() {
        return calmMillis != Long.MAX_VALUE;
    }

    @Override
    public void calm() {
        calmMillis = context.cluster().timeMillis();
        calmSteadyMillis = context.cluster().steadyMillis();
    }

    @Override
    public boolean isOver() {
        if (context.conditions().configClients() == 0) {
            return true;
        }
        String masterKey = new SimulatedMasterKeys(() -> calmMillis, () -> false).current();
        return context.cluster()
                .leader()
                .map(ConfigWorkload::reader)
                .filter(reader -> reader.nextDueMillis() > calmSteadyMillis
                        && ConfigUsers.NAMESPACES.stream()
                                .flatMap(id -> reader.dataKeys(id).stream())
                                .allMatch(key -> key.masterKey().equals(masterKey)))
                .isPresent();
    }

    @Override
    public long check() {
        var recorder = context.history(ConfigModule.NUMBER);
        var config = new ConfigCheck(recorder.history(), recorder.thirdLevelRevision(), requests);
        config.check(context.recorder().calls());
        return config.checked();
    }
}
