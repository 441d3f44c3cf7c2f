package io.althing.simulation.check;

import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.cluster.SimScheduler;
import org.jspecify.annotations.Nullable;

/// Compares the cluster's time with the true time of the simulator. The checks of features prove that
/// nothing is deleted, rolled back or delivered early by the cluster's time; this one makes that a
/// statement about the true time. A run is shorter than the hold of a jump.
public final class TimeCheck {
    /// For the differences that the cluster corrects without a hold.
    private static final long SLACK_MILLIS = 2_000;

    /// The share by which such a correction changes the speed of the cluster's time, rounded up.
    private static final double CORRECTION = 0.15;

    private final SimScheduler scheduler;
    private final double clockDrift;
    private final long startMillis;
    private final long wallErrorMillisMax;

    /// When the current leader was first seen to write a time in its term.
    private record Start(long term, long trueMillis, long clusterMillis) {}

    private @Nullable Start start;
    private long lastMillis;

    public TimeCheck(SimScheduler scheduler, double clockDrift) {
        this.scheduler = scheduler;
        this.clockDrift = clockDrift;
        this.startMillis = scheduler.nowMillis();
        this.wallErrorMillisMax = scheduler.wallErrorMillisMax();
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
        if (aheadMillis > wallErrorMillisMax + clockDrift * (trueMillis - startMillis) + SLACK_MILLIS) {
            throw new AssertionError("the cluster's time is " + aheadMillis + " ms ahead of the true time at member "
                    + member.id + ", so timers fire early");
        }
        var status = member.member().status();
        if (status.leaderId() == status.memberId()) {
            checkSpeed(new Start(
                    status.term(), trueMillis, member.member().clusterClock().millis()));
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
