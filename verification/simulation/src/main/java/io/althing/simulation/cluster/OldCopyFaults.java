package io.althing.simulation.cluster;

import io.althing.node.environment.PeerMessage;
import io.althing.node.environment.RunPromise;
import io.althing.raft.Promise;
import io.althing.raft.membership.MemberId;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Starts members on old copies of their disks, in runs that tolerate no loss. So a copy is put back
/// only after every other member has known for a second of a promise that the copy lacks. The test
/// `OldCopySimulationTest` also puts copies back that no peer can notice.
final class OldCopyFaults implements SimNetwork.Observer {
    private static final long MILLI = 1_000_000L;
    private static final long SECOND = 1_000 * MILLI;
    private static final long LOOK_NANOS = 100 * MILLI;

    private record Link(MemberId from, int incarnation, MemberId to) {}

    /// The run that a process of a member has named in its reports.
    private record Run(int incarnation, RunPromise promise) {}

    /// The moment at which a member was seen to know more of the victim than the copy has.
    private record Witness(SimProcess process, long sinceNanos) {}

    /// @param limit the run of the victim at the time of the copy, with the most that the copy can hold
    private record Copy(SimMember victim, SimMember.DiskImage image, RunPromise limit) {
        boolean lacks(RunPromise promise) {
            return promise.isSameRun(limit)
                    ? !limit.promise().covers(promise.promise())
                    : promise.runNumber() > limit.runNumber();
        }
    }

    private final SimScheduler scheduler;
    private final SimCluster cluster;
    private final Consumer<String> say;
    private final Predicate<SimMember> mayRevert;
    private final Map<MemberId, Run> runs = new HashMap<>();
    private final Map<Link, RunPromise> remembered = new HashMap<>();

    /// Creates the faults.
    ///
    /// @param mayRevert is asked right before a member is reverted, and counts the member as lost if it
    ///     returns true
    OldCopyFaults(SimScheduler scheduler, SimCluster cluster, Consumer<String> say, Predicate<SimMember> mayRevert) {
        this.scheduler = scheduler;
        this.cluster = cluster;
        this.say = say;
        this.mayRevert = mayRevert;
        cluster.network.observe(this);
    }

    @Override
    public void sent(MemberId from, MemberId to, PeerMessage message) {
        if (message instanceof PeerMessage.PromiseReport report) {
            for (SimMember sender : cluster.members()) {
                if (sender.id.equals(from)) {
                    runs.put(from, new Run(sender.incarnation(), report.own()));
                    remembered.put(new Link(from, sender.incarnation(), to), report.remembered());
                }
            }
        }
    }

    /// Copies the disk of a running member, and puts the copy back later.
    void schedule(SimMember victim, long delayMillis) {
        Run run = runs.get(victim.id);
        if (!victim.isUp() || victim.hasOldCopy() || run == null || run.incarnation != victim.incarnation()) {
            return;
        }
        say.accept("copies the disk of m" + victim.id.value());
        RunPromise limit =
                run.promise.merge(Promise.of(victim.member().control().consensus()));
        awaitWitnesses(new Copy(victim, victim.image(), limit), new HashMap<>(), delayMillis);
    }

    private void awaitWitnesses(Copy copy, Map<MemberId, Witness> witnesses, long delayMillis) {
        if (scheduler.nowNanos() > cluster.conditions().safetyNanos()) {
            return;
        }
        boolean isKnownToAll = true;
        for (SimMember other : cluster.usableMembers()) {
            isKnownToAll &= other.equals(copy.victim) || hasSaved(other, copy, witnesses);
        }
        if (isKnownToAll) {
            scheduler.after(delayMillis * MILLI, () -> revert(copy));
        } else {
            scheduler.after(LOOK_NANOS, () -> awaitWitnesses(copy, witnesses, delayMillis));
        }
    }

    /// Returns whether a member has run for a second since it knew more of the victim than the copy has.
    private boolean hasSaved(SimMember member, Copy copy, Map<MemberId, Witness> witnesses) {
        Witness witness = witnesses.get(member.id);
        if (witness != null && witness.process.hasRunSince(witness.sinceNanos)) {
            return scheduler.nowNanos() - witness.sinceNanos > SECOND;
        }
        boolean knows = copy.lacks(
                remembered.getOrDefault(new Link(member.id, member.incarnation(), copy.victim.id), RunPromise.NONE));
        if (knows && member.process() instanceof SimProcess process) {
            witnesses.put(member.id, new Witness(process, scheduler.nowNanos()));
        }
        return false;
    }

    private void revert(Copy copy) {
        SimMember victim = copy.victim;
        if (mayRevert.test(victim)) {
            victim.revert(copy.image);
            cluster.start(victim);
        }
    }
}
