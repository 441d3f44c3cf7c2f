package io.althing.simulation.check;

import io.althing.node.environment.PeerMessage;
import io.althing.node.request.CommandBatch;
import io.althing.raft.Raft;
import io.althing.raft.RaftMessage;
import io.althing.raft.RaftRole;
import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogEntry;
import io.althing.raft.membership.MemberId;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.cluster.SimNetwork;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.store.module.EntryTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Checks that the cluster's date does not run ahead while the wall clocks are right, and stops
/// once a fault has changed a wall clock. Durations use the date only at feature level 1. From
/// level 2 on, [DurationCheck] checks them, without a tolerance for wall clocks.
///
/// Any committed entry could start a delay of any length with [EntryTime#after], and any later
/// entry could end that delay. The check therefore compares the timestamps of the entries, and
/// ignores their commands. It reads the entries from network messages, so it does not cover a
/// cluster of one member.
public final class DeadlineCheck implements SimNetwork.Observer {
    /// The fraction by which the cluster's time may run fast while it corrects a small clock
    /// difference.
    private static final double CORRECTION = 0.01;

    /// The tolerance for rounding errors of the clocks.
    private static final long SLACK_MILLIS = 10;

    /// The sampling interval. Of the entries that a leader appends within one interval, only the
    /// first is remembered as the possible start of a delay.
    private static final long SAMPLE_MILLIS = 100;

    /// The timestamp of one log entry.
    ///
    /// @param trueMillis the true time at which the leader appended the entry
    private record Stamp(long term, long trueMillis, EntryTime time) {}

    /// The entries that the leader of one term has appended and that this check has not yet seen
    /// committed, by index.
    private static final class Appended {
        /// The true time at which the leader's log reached each length.
        final TreeMap<Long, Long> trueMillis = new TreeMap<>();

        final TreeMap<Long, EntryTime> times = new TreeMap<>();
    }

    private final SimScheduler scheduler;
    private final double clockDrift;
    private final long startMillis;
    private final long wallErrorMillisMax;
    private final Map<Long, Appended> byTerm = new TreeMap<>();
    private final List<Stamp> starts = new ArrayList<>();
    private long checkedIndex;
    private long latestMillis;
    private boolean isClockSet;

    public DeadlineCheck(SimScheduler scheduler, double clockDrift) {
        this.scheduler = scheduler;
        this.clockDrift = clockDrift;
        this.startMillis = scheduler.nowMillis();
        this.wallErrorMillisMax = scheduler.wallErrorMillisMax();
    }

    private Appended appended(long term) {
        return byTerm.computeIfAbsent(term, _ -> new Appended());
    }

    @Override
    public void sent(MemberId from, MemberId to, PeerMessage message) {
        if (message instanceof PeerMessage.Consensus(RaftMessage.AppendRequest append)) {
            for (LogEntry entry : append.entries()) {
                if (entry.kind() == EntryKind.COMMAND && entry.index() > checkedIndex) {
                    appended(entry.term())
                            .times
                            .computeIfAbsent(
                                    entry.index(),
                                    _ -> CommandBatch.decode(entry.payload()).time());
                }
            }
        }
    }

    /// Checks a member after each event in which it has run.
    public void observe(SimMember member, Raft.RaftStatus status) {
        isClockSet |= Math.abs(member.wallMillis() - scheduler.nowMillis()) > wallErrorMillisMax;
        if (status.role() == RaftRole.LEADER) {
            appended(status.term()).trueMillis.putIfAbsent(status.last().index(), scheduler.nowMillis());
        }
        var applied = member.member().store().applied();
        if (applied.index() <= checkedIndex || isClockSet) {
            return;
        }
        Appended appended = appended(applied.term());
        var committed = appended.times.headMap(applied.index(), true);
        committed.forEach((index, time) -> {
            var seen = appended.trueMillis.ceilingEntry(index);
            if (seen != null) {
                latestMillis = Math.max(latestMillis, time.millis());
                check(new Stamp(applied.term(), seen.getValue(), time.atLeast(latestMillis)));
            }
        });
        committed.clear();
        appended.trueMillis.headMap(applied.index()).clear();
        checkedIndex = applied.index();
    }

    private void check(Stamp end) {
        double errorMillis = scheduler.clockErrorMillis(clockDrift, end.trueMillis - startMillis) + SLACK_MILLIS;
        for (Stamp start : starts) {
            long passedMillis = end.trueMillis - start.trueMillis;
            long delayMillis = longestDelayMillis(start.time, end.time.millis());
            if (delayMillis > passedMillis * (1 + CORRECTION) + errorMillis) {
                throw new AssertionError("a deadline ends early: a delay of " + delayMillis + " ms that began in term "
                        + start.term + " is over after " + passedMillis + " ms, in term " + end.term);
            }
        }
        if (starts.isEmpty()
                || starts.getLast().term != end.term
                || end.trueMillis - starts.getLast().trueMillis >= SAMPLE_MILLIS) {
            starts.add(end);
        }
    }

    /// Returns the longest delay that began at `start` and is over at the cluster's time `nowMillis`.
    private static long longestDelayMillis(EntryTime start, long nowMillis) {
        long delayMillis = nowMillis - start.millis();
        return start.after(delayMillis) <= nowMillis
                ? delayMillis
                : Math.max(start.stepAtMillis() - 1 - start.millis(), delayMillis - start.stepMillis());
    }
}
