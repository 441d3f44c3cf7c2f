package io.althing.node.request;

import static io.althing.node.ClockStatus.TOLERANCE_MILLIS;

import io.althing.node.ClockStatus;
import io.althing.node.environment.MonotonicClock;
import io.althing.node.environment.PeerMessage.ClockReport;
import io.althing.node.environment.WallClock;
import io.althing.raft.membership.MemberId;
import io.althing.store.module.EntryTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Set;

/// The time that state machines see: the leader writes it into each log entry. Any thread.
///
/// It runs with the monotonic clock, and followers take it over from the leader. Wall clocks only
/// correct it, and only if those of a majority of the voters agree on the direction:
///
/// - A difference within the tolerance is corrected gradually.
/// - A jump ahead is held back for as long as it is large, at most [#HOLD_MILLIS_MAX], or until an
///   operator accepts it. If the clocks return meanwhile, nothing has happened.
/// - After a jump back the time stays ahead, as it never goes back, and runs slower by a hundredth.
public final class ClusterClock implements InstantSource {
    static final long HOLD_MILLIS_MAX = Duration.ofMinutes(10).toMillis();

    private static final System.Logger LOG = System.getLogger(ClusterClock.class.getName());
    private static final long NANOS_PER_MILLI = 1_000_000;

    /// A difference within the tolerance becomes smaller by a millisecond in so many.
    private static final long CORRECTION = 8;

    /// The same for a time that is further ahead.
    private static final long SLOW_CORRECTION = 100;

    /// Clocks that agree can differ by so much, because each is rounded to milliseconds.
    private static final long ROUNDING_MILLIS = 2;

    /// Reports are late by their time in the network, so closer clocks are taken to agree.
    private static final long AGREEMENT_MILLIS = TOLERANCE_MILLIS / 2;

    private final WallClock wallClock;
    private final MonotonicClock monotonicClock;
    private final VoterClocks voterClocks;

    /// The time of the last entry that was written or applied.
    private long lastMillis;

    /// Whether this member has led, or has heard the time from another one, since its start.
    private boolean isKnown;

    private boolean isLeading;

    /// The time at `updatedNanos`, and its fraction of a millisecond.
    private long timeMillis;

    private long fractionNanos;
    private long updatedNanos;

    /// See [ClockStatus].
    private long behindMillis;

    private long ownErrorMillis;
    private long holdEndNanos;
    private long leaderHoldEndNanos;

    /// @param lastMillis the time of the last entry in this member's log; 0 if none has a time
    public ClusterClock(MemberId self, WallClock wallClock, MonotonicClock monotonicClock, long lastMillis) {
        this.voterClocks = new VoterClocks(self);
        this.wallClock = wallClock;
        this.monotonicClock = monotonicClock;
        this.lastMillis = lastMillis;

        this.updatedNanos = monotonicClock.nanoTime();
        this.leaderHoldEndNanos = updatedNanos;
    }

    private void update() {
        long nowNanos = monotonicClock.nanoTime();
        long wallMillis = wallClock.millis();
        long passedNanos = nowNanos - updatedNanos;
        updatedNanos = nowNanos;
        VoterClocks.Range range = voterClocks.range(wallMillis, nowNanos);
        if (isKnown) {
            advance(passedNanos);
            correct(target(range, wallMillis, timeMillis), passedNanos);
        } else {
            timeMillis = afterStopOfAll(target(range, wallMillis, range.earliestMillis()));
        }
        timeMillis = Math.max(timeMillis, lastMillis);
        long majorityMillis = target(range, wallMillis, timeMillis);
        ownErrorMillis = beyondTolerance(wallMillis - majorityMillis);
        hold(beyondTolerance(majorityMillis - timeMillis));
    }

    /// Returns the time of the majority that is nearest to another one, or this member's own if it is the same.
    private static long target(VoterClocks.Range range, long wallMillis, long nearMillis) {
        long majorityMillis = range.nearest(nearMillis);
        return range.isOfMajority() && Math.abs(wallMillis - majorityMillis) <= AGREEMENT_MILLIS
                ? wallMillis
                : majorityMillis;
    }

    private static long beyondTolerance(long millis) {
        return Math.abs(millis) > TOLERANCE_MILLIS ? millis : 0;
    }

    /// No monotonic clock has measured the stop, so a long one cannot be told from a jump, and is held back
    /// like one.
    private long afterStopOfAll(long majorityMillis) {
        boolean isHeld = lastMillis != 0 && majorityMillis - lastMillis > HOLD_MILLIS_MAX;
        return isHeld ? lastMillis : majorityMillis;
    }

    private void advance(long nanos) {
        timeMillis += Math.floorDiv(fractionNanos + nanos, NANOS_PER_MILLI);
        fractionNanos = Math.floorMod(fractionNanos + nanos, NANOS_PER_MILLI);
    }

    private void correct(long majorityMillis, long passedNanos) {
        long differenceMillis = majorityMillis - timeMillis;
        if (differenceMillis > TOLERANCE_MILLIS) {
            return;
        }
        long nanosMax = passedNanos / (differenceMillis < -TOLERANCE_MILLIS ? SLOW_CORRECTION : CORRECTION);
        if (Math.abs(differenceMillis) <= ROUNDING_MILLIS + nanosMax / NANOS_PER_MILLI) {
            timeMillis = majorityMillis;
        } else {
            advance(Long.signum(differenceMillis) * nanosMax);
        }
    }

    private void hold(long nowBehindMillis) {
        boolean isNewJump = behindMillis <= 0 || nowBehindMillis - behindMillis > TOLERANCE_MILLIS;
        behindMillis = nowBehindMillis;
        if (behindMillis > 0 && (isNewJump || !isKnown)) {
            beginHold();
        } else if (behindMillis > 0 && isLeading && updatedNanos - holdEndNanos >= 0) {
            step("it has lasted");
        }
    }

    private void beginHold() {
        holdEndNanos = updatedNanos + Math.min(behindMillis, HOLD_MILLIS_MAX) * NANOS_PER_MILLI;
    }

    private long holdMillis() {
        long endNanos = !isLeading && leaderHoldEndNanos - updatedNanos > 0 ? leaderHoldEndNanos : holdEndNanos;
        return behindMillis > 0 ? Math.max(0, endNanos - updatedNanos) / NANOS_PER_MILLI : 0;
    }

    private void step(String reason) {
        LOG.log(
                System.Logger.Level.WARNING,
                "event=clock_jump_taken millis={0} reason=\"{1}\"",
                Long.toString(behindMillis),
                reason);
        timeMillis += behindMillis;
        behindMillis = 0;
    }

    /// The time that an entry would have now.
    @Override
    public synchronized long millis() {
        update();
        return timeMillis;
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(millis());
    }

    public synchronized ClockStatus status() {
        update();
        return new ClockStatus(timeMillis, behindMillis, holdMillis(), ownErrorMillis);
    }

    /// Sets the members whose clocks count.
    public synchronized void voters(Set<MemberId> voters) {
        voterClocks.voters(voters);
    }

    /// This member begins to lead, or does not lead any more.
    public synchronized void leads(boolean isLeader) {
        update();
        if (isLeader && !isLeading) {
            isKnown = true;
            // The step must not come earlier than the last leader has announced it.
            beginHold();
        }
        isLeading = isLeader;
    }

    /// Takes the jump that is held back, if this member leads and the jump is not larger.
    public synchronized void accept(long jumpMillisMax) {
        update();
        if (isLeading && behindMillis > 0 && behindMillis <= jumpMillisMax) {
            step("an operator has accepted it");
        }
    }

    /// Returns a copy of an encoded batch with the time of this call. Only on the leader.
    public synchronized byte[] stamp(byte[] payload) {
        lastMillis = millis();
        boolean hasStep = behindMillis > 0;
        return CommandBatch.withTime(
                payload,
                hasStep
                        ? new EntryTime(lastMillis, lastMillis + holdMillis(), behindMillis)
                        : EntryTime.of(lastMillis));
    }

    /// Returns what this member tells the others.
    public synchronized ClockReport report() {
        update();
        return new ClockReport(isLeading, wallClock.millis(), isKnown ? timeMillis : 0, holdMillis());
    }

    /// Another member has reported its clocks.
    ///
    /// @param isFromLeader whether this member follows the sender
    public synchronized void reported(MemberId from, ClockReport report, boolean isFromLeader) {
        update();
        voterClocks.reported(from, report.wallMillis(), updatedNanos);
        boolean isFarFromLeader =
                isFromLeader && report.isLeader() && Math.abs(report.clusterMillis() - timeMillis) > AGREEMENT_MILLIS;
        if (report.clusterMillis() != 0 && !isLeading && (!isKnown || isFarFromLeader)) {
            takeOver(report.clusterMillis());
        }
        if (report.isLeader() && report.holdMillis() > 0 && !isLeading) {
            // This member converts the times of its clients by the moment of the leader's step.
            leaderHoldEndNanos = updatedNanos + report.holdMillis() * NANOS_PER_MILLI;
        }
    }

    /// An entry with this time was applied.
    ///
    /// @param millis 0 if it has none
    /// @param isRecent whether it was appended since this member started. The time of others can be from long
    ///     ago
    public synchronized void applied(long millis, boolean isRecent) {
        if (!isKnown && isRecent && millis > lastMillis) {
            // A leader of an older version sends no reports.
            update();
            takeOver(millis);
        }
        lastMillis = Math.max(lastMillis, millis);
    }

    private void takeOver(long millis) {
        if (Math.abs(millis - timeMillis) > AGREEMENT_MILLIS) {
            timeMillis = millis;
        }
        isKnown = true;
    }
}
