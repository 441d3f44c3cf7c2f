package io.althing.feature.coordination.simulation;

import io.althing.api.mapping.StageFailures;
import io.althing.backup.BackupPrimary;
import io.althing.node.Member;
import io.althing.node.PrimarySource;
import io.althing.node.StandbyControl;
import io.althing.node.encryption.FileCipher;
import io.althing.node.runtime.RunningMember;
import io.althing.node.standby.RemotePrimary;
import io.althing.simulation.cluster.CrashPolicy;
import io.althing.simulation.cluster.SimCluster;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.cluster.SimProcess;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.simulation.script.SimConditions;
import io.althing.store.SiteApplier;
import io.althing.store.cluster.SiteRole;
import io.althing.store.cluster.StandbyState;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// One of the two clusters in a [StandbySimulation], and its link to the other.
final class SimulatedSite implements SimMember.Provider {

    private static final long MILLI = 1_000_000;
    private static final long TIMEOUT_NANOS = 2_000 * MILLI;

    /// The disks of all members at one moment; none for a new cluster.
    ///
    /// @param number decides the ids of the cluster and its members
    /// @param rejoins the rejoins that were tried before, which continue from these disks
    record Disks(int number, List<SimMember.DiskImage> images, int rejoins) {}

    final String name;
    SimCluster cluster;

    /// Changes whenever a fault replaces the cluster; 0 for the first cluster.
    int life;

    /// Whether the site follows the backup of the other site, and not its members.
    boolean followsBackup;

    /// How often an operator has tried a rejoin of this cluster.
    int rejoins;

    /// The writes of the [WriteChain] that this cluster is known to have had at `checkedIndex`.
    BitSet writes = new BitSet();

    long checkedIndex;

    /// The writes that clients have sent to this site.
    final BitSet receivedWrites = new BitSet();

    /// The received writes that the site has not had since a fault replaced its cluster.
    final BitSet undoneWrites = new BitSet();

    /// Whether no message arrives at this site from the other.
    boolean isCutOff;

    private final SimScheduler scheduler;
    private final RandomGenerator random;
    private final SimConditions conditions;
    private int number;
    private boolean isFollowing;
    private @Nullable SimulatedSite source;
    private @Nullable Supplier<SimulatedStorage> storages;

    SimulatedSite(SimScheduler scheduler, SimConditions conditions, int number, int size) {
        this.name = "site " + number;
        this.scheduler = scheduler;
        this.conditions = conditions;
        this.number = number;
        this.random = scheduler.randomness().of("link between sites", number);
        this.cluster = SimCluster.atSite(scheduler, conditions, number, size);
        cluster.addProvider(this);
    }

    /// Gives all members `--standby-of`, now and at each later start.
    void follow(SimulatedSite other) {
        source = other;
        isFollowing = true;
        cluster.up().forEach(this::connect);
    }

    /// Gives a new primary its `--standby-of` as soon as that no longer makes it a standby.
    void followOnceUsed() {
        if (!isFollowing
                && source instanceof SimulatedSite other
                && cluster.members().stream()
                        .allMatch(each -> each.isUp()
                                && !SiteApplier.isUnused(each.member().store()))) {
            follow(other);
        }
    }

    /// Gives each member `--backup-to` from its next start on.
    void backUpTo(Supplier<SimulatedStorage> storageOfMember) {
        storages = storageOfMember;
    }

    Disks disks() {
        return new Disks(
                number, cluster.members().stream().map(SimMember::image).toList(), rejoins);
    }

    /// Destroys the machines, and starts others at their addresses.
    void replace(Disks disks, int nextLife, boolean hasSource) {
        List<SimMember> destroyed = cluster.members();
        destroyed.forEach(SimMember::destroy);
        number = disks.number;
        cluster = SimCluster.atSite(scheduler, conditions, number, cluster.size());
        cluster.addProvider(this);
        for (int i = 0; i < destroyed.size(); i++) {
            cluster.members().get(i).succeed(destroyed.get(i));
        }
        for (int i = 0; i < disks.images.size(); i++) {
            cluster.members().get(i).load(disks.images.get(i));
        }
        life = nextLife;
        isFollowing = hasSource;
        rejoins = disks.rejoins;
        undoneWrites.or(receivedWrites);
        writes = new BitSet();
        checkedIndex = 0;
        cluster.members().forEach(cluster::start);
    }

    void restart(SimMember member) {
        member.crash(CrashPolicy.PROCESS);
        cluster.start(member);
    }

    void acknowledged(int write, Member by) {
        writes.set(write);
        checkedIndex = Math.max(checkedIndex, by.store().applied().index());
    }

    @Override
    public boolean leavesOut(String feature) {
        return true;
    }

    @Override
    public <T> @Nullable T provide(Class<T> type, SimMember member) {
        return null;
    }

    @Override
    public void started(SimMember member, SimProcess process) {
        connect(member);
        if (storages != null) {
            member.attempt(new SimulatedArchiver(member.member(), process, storages.get())::round);
        }
    }

    private void connect(SimMember member) {
        if (isFollowing && source instanceof SimulatedSite other) {
            int[] preferred = {random.nextInt(other.cluster.size())};
            member.member().standby().expect(other.name);
            member.member()
                    .standby()
                    .follow(
                            followsBackup && other.storages != null
                                    ? backupOf(other, other.storages.get(), member)
                                    : new RemotePrimary(request -> callAny(member, other, preferred, request)));
        }
    }

    private PrimarySource backupOf(SimulatedSite other, SimulatedStorage storage, SimMember member) {
        int incarnation = member.incarnation();
        Executor thread = task -> scheduler.after(random.nextLong(30 * MILLI), () -> {
            if (member.incarnation() == incarnation) {
                member.attempt(task);
            }
        });
        return new BackupPrimary(storage, FileCipher.NONE, cluster.id(), other.cluster.id(), thread);
    }

    /// Asks the next member after a temporary refusal, as the real link does within one call.
    private CompletableFuture<byte[]> callAny(SimMember from, SimulatedSite other, int[] preferred, byte[] request) {
        var response = call(from, other, preferred, request);
        for (int i = 1; i < other.cluster.size(); i++) {
            response = response.exceptionallyCompose(failure ->
                    StageFailures.cause(failure) instanceof StandbyControl.Refused refused && refused.isTemporary()
                            ? call(from, other, preferred, request)
                            : CompletableFuture.failedFuture(failure));
        }
        return response;
    }

    /// Sends a request to the preferred member of the other site, and prefers the next member after
    /// a failure.
    @SuppressWarnings("FutureReturnValueIgnored") // The callback passes every outcome on.
    private CompletableFuture<byte[]> call(SimMember from, SimulatedSite other, int[] preferred, byte[] request) {
        var response = new CompletableFuture<byte[]>();
        int incarnation = from.incarnation();
        BiConsumer<byte @Nullable [], @Nullable Throwable> arrive = (bytes, failure) -> {
            if (from.isUp() && from.incarnation() == incarnation && !response.isDone()) {
                preferred[0] += failure == null ? 0 : 1;
                from.attempt(() -> {
                    if (failure == null) {
                        response.complete(bytes);
                    } else {
                        response.completeExceptionally(failure);
                    }
                });
            }
        };
        SimMember to = other.cluster.member(preferred[0] + 1);
        other.deliver(() -> {
            if (to.isUp()) {
                to.attempt(() -> to.member()
                        .standby()
                        .answer(request)
                        .whenComplete((bytes, failure) -> deliver(() -> arrive.accept(bytes, failure))));
            }
        });
        scheduler.after(TIMEOUT_NANOS, () -> arrive.accept(null, new IOException("no answer from " + other.name)));
        return response;
    }

    /// Runs the receiver of a message to this site. A few messages arrive seconds late.
    private void deliver(Runnable receiver) {
        long delayNanos =
                random.nextInt(100) == 0 ? random.nextLong(6_000 * MILLI) : random.nextLong(20 * MILLI, 40 * MILLI);
        scheduler.after(delayNanos, () -> {
            if (!isCutOff) {
                receiver.run();
            }
        });
    }

    boolean isCurrentStandby() {
        return leader() instanceof RunningMember leader
                && leader.store().sites().standby().need() == StandbyState.Need.ENTRIES
                && leader.store().sites().standby().problem().isEmpty();
    }

    /// Returns the leader; null if there is none.
    @Nullable
    RunningMember leader() {
        return cluster.leader().map(SimMember::member).orElse(null);
    }

    /// Returns the role as the leader knows it; null if there is no leader.
    @Nullable
    SiteRole role() {
        return leader() instanceof RunningMember leader
                ? leader.store().sites().own().role()
                : null;
    }
}
