package io.althing.node.maintenance;

import io.althing.node.Member;
import io.althing.node.StorageQuota;
import io.althing.node.WriteAdmission;
import io.althing.node.environment.MonotonicClock;
import io.althing.node.environment.SerialScheduler;
import io.althing.node.environment.WallClock;
import io.althing.store.StoreView;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.cluster.MemberRecord;
import io.althing.store.command.Command;
import io.althing.store.data.KeyspaceUsage;
import io.althing.store.memory.HeapShare;
import io.althing.store.module.HistoryPolicy;
import io.althing.store.module.StateMachineModule;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Compacts the keyspace of each module as its [HistoryPolicy] says, and clears the alarm of etcd's
/// quota when there is space again. It never compacts the keys of clients: see [AutoCompaction].
///
/// Only the leader proposes commands, but every member takes samples, so that a new leader need not
/// start from zero. The samples survive a restart. Used on one thread only.
public final class HistoryRetention {
    private static final System.Logger LOG = System.getLogger(HistoryRetention.class.getName());
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private static final Duration SAVE_INTERVAL = Duration.ofMinutes(10);

    /// A system property for tests of long use. It shortens the retention of all modules, and allows
    /// an equally short retention of the audit log.
    public static final String SECONDS_PROPERTY = "althing.history.seconds";

    private final Member member;
    private final SerialScheduler scheduler;
    private final MonotonicClock clock;
    private final WallClock wallClock;
    private final SavedSamples saved;
    private final StorageQuota quota;
    private final Map<Integer, HistorySamples> samplesByModule = new TreeMap<>();
    private boolean isProposing;
    private long nextSaveNanos;

    private HistoryRetention(
            Member member, SerialScheduler scheduler, MonotonicClock clock, WallClock wallClock, SavedSamples saved) {
        this.member = member;
        this.scheduler = scheduler;
        this.clock = clock;
        this.wallClock = wallClock;
        this.saved = saved;
        this.nextSaveNanos = clock.nanoTime();
        this.quota = member.quota();
        Long seconds = Long.getLong(SECONDS_PROPERTY);
        for (StateMachineModule module : member.store().usage().modules()) {
            HistoryPolicy policy = module.history();
            Duration retention = seconds == null ? policy.retention() : Duration.ofSeconds(seconds);
            samplesByModule.put(module.number(), new HistorySamples(new HistoryPolicy(retention, policy.bytesMax())));
        }
    }

    /// Starts the retention.
    ///
    /// @param wallClock dates the saved samples. Pass the steady time, so that no jump of the
    ///     clocks during a restart makes them older
    public static void start(
            Member member, SerialScheduler scheduler, MonotonicClock clock, WallClock wallClock, SavedSamples saved) {
        var retention = new HistoryRetention(member, scheduler, clock, wallClock, saved);
        scheduler.execute(() -> {
            retention.restore();
            retention.check();
        });
    }

    /// Reads the saved samples. Each line has the number of a module, and then one sample.
    private void restore() {
        try {
            for (String line : saved.read().lines().toList()) {
                int space = Math.max(0, line.indexOf(' '));
                HistorySamples samples = samplesByModule.get(Integer.parseInt(line.substring(0, space)));
                if (samples != null) {
                    samples.restore(line.substring(space + 1), clock.nanoTime(), wallClock.millis());
                }
            }
        } catch (IOException | IllegalArgumentException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "The ages of old versions cannot be read, so they are measured from now on: " + e);
        }
    }

    private void save() {
        var text = new StringBuilder();
        samplesByModule.forEach((module, samples) -> samples.lines(clock.nanoTime(), wallClock.millis())
                .forEach(line -> text.append(module).append(' ').append(line).append('\n')));
        try {
            saved.write(text.toString());
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "The ages of old versions cannot be saved; this is tried again later: " + e);
        }
    }

    private void compareAuditRetentions() {
        var membership = member.store().membership();
        List<String> others = membership.members().values().stream()
                .filter(each -> each.hasStarted()
                        && each.id() != member.status().memberId()
                        && each.auditRetentionMillis() != quota.auditRetentionMillis())
                .map(MemberRecord::name)
                .toList();
        if (membership.featureLevel() >= FeatureLevel.SECOND && !others.isEmpty()) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "The members " + others + " have another --audit-retention than this one, so the longest"
                            + " applies: give all members the same value");
        }
    }

    private void check() {
        StoreView store = member.store();
        Member.MemberStatus status = member.status();
        var admission = new WriteAdmission(quota, member.memory(HeapShare.LEASES), store, status.memberId());
        List<Command> commands = new ArrayList<>(admission.clearingCommands());
        samplesByModule.forEach((module, samples) -> {
            // A watcher that has seen the last change of a quiet keyspace can always continue after it.
            long lastChange = store.watches(module).revision();
            KeyspaceUsage usage = store.usage().of(module);
            samples.forgetUpTo(store.compactedRevision(module));
            Duration guaranteed = admission.guaranteedHistory();
            long quotaBytes = guaranteed.isZero()
                    ? quota.bytesMax(usage, store.usage())
                    : quota.bytesMaxWithHistories(usage, store.usage());
            long revision = samples.update(clock.nanoTime(), lastChange, usage, quotaBytes, guaranteed);
            if (revision > Math.max(0, store.compactedRevision(module))) {
                commands.add(new Command.Compact(revision, module));
            }
        });
        if (status.leaderId() == status.memberId() && member.isPrimary() && !isProposing && !commands.isEmpty()) {
            isProposing = true;
            // The outcome does not matter, because the next check proposes again what is still missing.
            member.write(commands, _ -> scheduler.execute(() -> isProposing = false));
        }
        if (clock.nanoTime() - nextSaveNanos >= 0) {
            nextSaveNanos = clock.nanoTime() + SAVE_INTERVAL.toNanos();
            save();
            compareAuditRetentions();
        }
        scheduler.schedule(INTERVAL.toNanos(), this::check);
    }
}
