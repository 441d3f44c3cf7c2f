package io.althing.simulation.check;

import io.althing.node.environment.PeerMessage;
import io.althing.raft.Raft;
import io.althing.raft.RaftMessage;
import io.althing.raft.RaftRole;
import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogPosition;
import io.althing.raft.membership.MemberId;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.cluster.SimNetwork;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.store.cluster.AppliedPosition;
import io.althing.store.module.ClusterTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Checks that no duration ends early in the simulator's true time, whatever the wall clocks do.
///
/// Any committed entry could start a duration, and any later entry could end it. So the check
/// compares the steady time in the members' stores with the true time at which the leaders have
/// appended the entries. The checks of features use the steady time, and this check extends their
/// results to the true time. It allows only for the speed of the monotonic clocks, and for rounding
/// to a millisecond.
public final class DurationCheck implements SimNetwork.Observer {
    private static final double NANOS_PER_MILLI = 1e6;

    /// The true time between two entries whose timestamps are remembered.
    private static final long SAMPLE_MILLIS = 500;

    /// An applied entry.
    ///
    /// @param trueMillis the true time at which the leader appended it
    private record Stamp(long term, double trueMillis, ClusterTime time) {}

    private final SimScheduler scheduler;
    private final double clockDrift;

    /// For each term, the true time at which the leader's log reached each length.
    private final Map<Long, TreeMap<Long, Long>> appendedNanos = new TreeMap<>();

    /// The empty entries that leaders have sent, which include the barriers of members that abstain.
    private final Set<LogPosition> emptyEntries = new HashSet<>();

    private final List<Stamp> samples = new ArrayList<>();

    /// The entry at which the durations begin that are closest to ending early.
    private @Nullable Stamp tightest;

    private @Nullable Stamp firstOfTerm;
    private long checkedIndex;
    private byte[] configuration = {};

    public DurationCheck(SimScheduler scheduler, double clockDrift) {
        this.scheduler = scheduler;
        this.clockDrift = clockDrift;
    }

    @Override
    public void sent(MemberId from, MemberId to, PeerMessage message) {
        if (message instanceof PeerMessage.Consensus(RaftMessage.AppendRequest request)) {
            request.entries().stream()
                    .filter(entry -> entry.kind() == EntryKind.NOOP)
                    .forEach(entry -> emptyEntries.add(entry.position()));
        }
    }

    /// Checks a member after each event in which it has run.
    public void observe(SimMember member, Raft.RaftStatus status) {
        if (status.role() == RaftRole.LEADER) {
            appendedNanos
                    .computeIfAbsent(status.term(), _ -> new TreeMap<>())
                    .putIfAbsent(status.last().index(), scheduler.nowNanos());
        }
        AppliedPosition applied = member.member().store().applied();
        TreeMap<Long, Long> appended = appendedNanos.get(applied.term());
        if (applied.index() <= checkedIndex || appended == null) {
            return;
        }
        checkedIndex = applied.index();
        // Skip the entries without a time: the first entry of a term, barriers, and changes of the configuration.
        boolean hasTime = applied.index() > appended.firstKey()
                && Arrays.equals(configuration, applied.configuration())
                && !emptyEntries.contains(new LogPosition(applied.term(), applied.index()));
        configuration = applied.configuration();
        var seen = appended.ceilingEntry(applied.index());
        ClusterTime time = member.member().store().time();
        if (hasTime && seen != null && time.isSteady()) {
            check(new Stamp(applied.term(), seen.getValue() / NANOS_PER_MILLI, time));
        }
    }

    private void check(Stamp end) {
        if (tightest != null) {
            requireNotEarly("a duration", end.time.millis() - tightest.time.millis(), tightest, end);
        }
        if (tightest == null || end.time.millis() - tightest.time.millis() < longestMillis(tightest, end)) {
            tightest = end;
        }
        if (firstOfTerm == null || firstOfTerm.term != end.term) {
            firstOfTerm = end;
        }
        long countedMillis = end.time.millis() - firstOfTerm.time.millis();
        double passedMillis = end.trueMillis - firstOfTerm.trueMillis;
        if (countedMillis + 1 < passedMillis * (1 - clockDrift)) {
            throw new AssertionError("durations are too long: the leader of term " + end.term + " has counted "
                    + countedMillis + " ms in " + passedMillis + " ms");
        }
        if (samples.isEmpty() || end.trueMillis - samples.getLast().trueMillis >= SAMPLE_MILLIS) {
            for (Stamp start : samples) {
                long ageMillis =
                        end.time.millis() - end.time.endOf(start.time.dates().millis(), 0);
                requireNotEarly("the retention of a timestamp", ageMillis, start, end);
            }
            samples.add(end);
        }
    }

    private void requireNotEarly(String what, long millis, Stamp start, Stamp end) {
        if (millis > longestMillis(start, end) + 1) {
            throw new AssertionError(what + " ends early: " + millis + " ms that began in term " + start.term
                    + " are over after " + (end.trueMillis - start.trueMillis) + " ms, in term " + end.term);
        }
    }

    /// Returns the time between two entries on the fastest monotonic clock.
    private double longestMillis(Stamp start, Stamp end) {
        return (end.trueMillis - start.trueMillis) * (1 + clockDrift);
    }
}
