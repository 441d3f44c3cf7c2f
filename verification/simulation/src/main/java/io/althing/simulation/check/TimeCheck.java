package io.althing.simulation.check;

import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.cluster.SimScheduler;
import org.jspecify.annotations.Nullable;

/// Compares the cluster's date with the simulator's true time. The checks of features use that date
/// to verify that nothing happens before a date which a client has given. This check extends their
/// result to the true time. For durations, see [DurationCheck].
///
/// The cluster follows a large jump of the wall clocks only after a waiting period, called a hold.
/// A run ends, or corrects the clocks, before that period is over.
public final class TimeCheck {
    /// The tolerance for small clock differences, which the cluster corrects without a waiting
    /// period.
    private static final long SLACK_MILLIS = 2_000;

    /// The fraction by which correcting a small clock difference changes the speed of the cluster's
    /// time, rounded up.
    private static final double CORRECTION = 0.15;

    /// The longest downtime of all members that the cluster adds to its time without a hold.
    private static final long DOWNTIME_MILLIS_MAX = 600_000;

    private final SimScheduler scheduler;
    private final double clockDrift;
    private final long startMillis;
    private final long wallErrorMillisMax;

    /// The true time and the cluster's time when the leader of a term was first observed to advance
    /// the applied time.
    private record Start(long term, long trueMillis, long clusterMillis) {}

    private @Nullable Start start;
    private long lastMillis;
    private boolean isHolding;

    /// How far the wall clocks may have moved while no member could notice it.
    private long unseenMillis;

    public TimeCheck(SimScheduler scheduler, double clockDrift) {
        this.scheduler = scheduler;
        this.clockDrift = clockDrift;
        this.startMillis = scheduler.nowMillis();
        this.wallErrorMillisMax = scheduler.wallErrorMillisMax();
    }

    /// Notes that a member has started while all others are down.
    ///
    /// Each start gives the wall clock a new error, and no member can tell that move from a downtime.
    /// Usually the new error replaces the old one. During a hold, the cluster's time is not that of
    /// the wall clocks, so the move is added to it.
    public void startedAlone() {
        if (isHolding) {
            unseenMillis += Math.min(wallErrorMillisMax, DOWNTIME_MILLIS_MAX);
        }
    }

    /// Checks a member that has applied entries.
    public void observe(SimMember member) {
        long appliedMillis = member.member().store().applied().timeMillis();
        if (appliedMillis <= lastMillis) {
            return;
        }
        lastMillis = appliedMillis;
        long trueMillis = scheduler.nowMillis();
        long aheadMillis = appliedMillis - trueMillis;
        if (aheadMillis > wallErrorMillisMax + unseenMillis + clockDrift * (trueMillis - startMillis) + SLACK_MILLIS) {
            throw new AssertionError("the cluster's time is " + aheadMillis + " ms ahead of the true time at member "
                    + member.id + ", so timers fire early");
        }
        var status = member.member().status();
        if (status.leaderId() == status.memberId()) {
            var clock = member.member().clockStatus();
            isHolding = clock.behindMillis() > 0;
            checkSpeed(new Start(status.term(), trueMillis, clock.clusterMillis()));
        }
    }

    private void checkSpeed(Start now) {
        if (start == null || start.term != now.term) {
            start = now;
        }
        long passedMillis = now.trueMillis - start.trueMillis;
        long countedMillis = now.clusterMillis - start.clusterMillis;
        if (countedMillis < passedMillis * (1 - clockDrift - CORRECTION) - SLACK_MILLIS) {
            throw new AssertionError("the cluster's time has advanced by " + countedMillis + " ms in " + passedMillis
                    + " ms, so time-outs are too long");
        }
    }
}
