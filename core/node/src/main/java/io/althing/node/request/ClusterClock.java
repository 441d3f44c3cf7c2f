package io.althing.node.request;

import static io.althing.node.ClockStatus.TOLERANCE_MILLIS;

import io.althing.node.ClockStatus;
import io.althing.node.environment.MonotonicClock;
import io.althing.node.environment.PeerMessage.ClockQuery;
import io.althing.node.environment.PeerMessage.ClockReport;
import io.althing.node.environment.WallClock;
import io.althing.raft.log.LogEntry;
import io.althing.raft.membership.MemberId;
import io.althing.store.module.EntryTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The time that state machines see: the leader writes it into each log entry. Any thread.
///
/// It runs with the monotonic clock, and followers take it over from the leader. Wall clocks only
/// correct it, and only if those of a majority of the voters agree on the direction:
///
/// - A difference within the tolerance is corrected gradually.
/// - A jump ahead is held back for as long as it is large, at most [#HOLD_MILLIS_MAX], or until an
///   operator accepts it. If the clocks return meanwhile, nothing has happened.
/// - After a jump back the time stays ahead, as it never goes back, and runs slower by a hundredth.
///
/// A deadline would end early if an entry had a time that lags, and a later entry had a time that does
/// not. These rules prevent that:
///
/// - Each report answers a query, so its age is bounded. A report moves the time only as far as it
///   proves that the time is wrong, and a late report does not move it at all.
/// - A leader whose time lags announces the step in each entry: see [EntryTime].
/// - A new leader continues the time of the latest term that it or one of its voters knows. If its log
///   has entries of a later term, it does not start ahead of the time that those entries imply.
public final class ClusterClock implements InstantSource {
    static final long HOLD_MILLIS_MAX = Duration.ofMinutes(10).toMillis();

    private static final System.Logger LOG = System.getLogger(ClusterClock.class.getName());
    private static final long NANOS_PER_MILLI = 1_000_000;

    /// A time that is ahead within the tolerance loses a millisecond in so many.
    private static final long CORRECTION = 8;

    /// The same for a time that is further ahead, and for a time that is behind within the tolerance.
    /// While the time catches up, delays are shorter by this share.
    private static final long SLOW_CORRECTION = 100;

    /// Clocks that agree can differ by so much, because each is rounded to milliseconds.
    private static final long ROUNDING_MILLIS = 2;

    /// Clocks that are closer than this are taken to agree.
    private static final long AGREEMENT_MILLIS = TOLERANCE_MILLIS / 2;

    /// The time of a log entry, and the term of the leader that wrote it.
    public record LoggedTime(long term, EntryTime time) {
        /// @param entry one with commands
        public static LoggedTime of(LogEntry entry) {
            return new LoggedTime(
                    entry.term(), CommandBatch.decode(entry.payload()).time());
        }
    }

    private final WallClock wallClock;
    private final MonotonicClock monotonicClock;
    private final VoterClocks voterClocks;

    /// The last entry that was written or applied.
    private LoggedTime last;

    /// The highest time of such an entry.
    private long lastMillis;

    /// The term of the leader whose time this member continues; 0 if it has neither led nor learned the
    /// time from another member since its start.
    private long timeTerm;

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

    /// @param last the last entry in this member's log that has a time; with the time 0 if there is none
    public ClusterClock(MemberId self, WallClock wallClock, MonotonicClock monotonicClock, LoggedTime last) {
        this.voterClocks = new VoterClocks(self);
        this.wallClock = wallClock;
        this.monotonicClock = monotonicClock;
        this.last = last;
        this.lastMillis = last.time.millis();

        this.updatedNanos = monotonicClock.nanoTime();
        this.leaderHoldEndNanos = updatedNanos;
    }

    private void update() {
        long nowNanos = monotonicClock.nanoTime();
        long wallMillis = wallClock.millis();
        long passedNanos = nowNanos - updatedNanos;
        updatedNanos = nowNanos;
        boolean isKnown = timeTerm != 0;
        VoterClocks.Range range = voterClocks.range(wallMillis, nowNanos, !isKnown);
        if (isKnown) {
            advance(passedNanos);
            correct(target(range, wallMillis, timeMillis), passedNanos);
        } else {
            timeMillis = timeByLog(wallMillis);
        }
        moveTo(Math.max(timeMillis, lastMillis));
        // Without reports, as after a pause, a jump that is held back must still be announced.
        long majorityMillis =
                range.isOfMajority() || !isKnown ? target(range, wallMillis, timeMillis) : timeMillis + behindMillis;
        ownErrorMillis = beyondTolerance(wallMillis - majorityMillis);
        hold(beyondTolerance(majorityMillis - timeMillis), range.isOfMajority());
    }

    /// Sets the time, and keeps what is known about the clocks of the majority.
    private void moveTo(long millis) {
        behindMillis = behindMillis == 0 ? 0 : beyondTolerance(behindMillis + timeMillis - millis);
        timeMillis = millis;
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

    /// Returns the time that continues the last entry, for a member that has not followed the leader of
    /// that entry, as after a stop of all members. The time lags as much as the entry announces. No
    /// monotonic clock has measured the time since, so a long stop is held back like a jump.
    private long timeByLog(long wallMillis) {
        VoterClocks.Range range = voterClocks.range(wallMillis, updatedNanos, true);
        long millis = target(range, wallMillis, range.earliestMillis()) - last.time.stepMillis();
        return lastMillis != 0 && millis - lastMillis > HOLD_MILLIS_MAX ? lastMillis : Math.max(millis, lastMillis);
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
        boolean isSlow = differenceMillis > 0 || differenceMillis < -TOLERANCE_MILLIS;
        long nanosMax = passedNanos / (isSlow ? SLOW_CORRECTION : CORRECTION);
        if (Math.abs(differenceMillis) <= ROUNDING_MILLIS + nanosMax / NANOS_PER_MILLI) {
            timeMillis = majorityMillis;
        } else {
            advance(Long.signum(differenceMillis) * nanosMax);
        }
    }

    /// @param isConfirmed whether a majority has recently reported the clocks that cause this difference
    private void hold(long nowBehindMillis, boolean isConfirmed) {
        boolean isNewJump = behindMillis <= 0 || nowBehindMillis - behindMillis > TOLERANCE_MILLIS;
        boolean isOver = isLeading && updatedNanos - holdEndNanos >= 0;
        behindMillis = nowBehindMillis;
        if (behindMillis > 0 && (isNewJump || timeTerm == 0 || (isOver && !isConfirmed))) {
            beginHold();
        } else if (behindMillis > 0 && isOver) {
            step("it has lasted");
        }
    }

    /// The step must not come earlier than the log announces it.
    private void beginHold() {
        long millis = Math.max(behindMillis, last.time.stepAtMillis() - timeMillis);
        holdEndNanos = updatedNanos + Math.min(millis, HOLD_MILLIS_MAX) * NANOS_PER_MILLI;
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

    /// This member begins to lead.
    ///
    /// @param lastInLog the last entry of its log that has a time; null if that entry is applied
    public synchronized void leads(long term, @Nullable LoggedTime lastInLog) {
        if (lastInLog != null) {
            last = lastInLog;
            lastMillis = Math.max(lastMillis, last.time.millis());
        }
        update();
        if (timeTerm < last.term) {
            moveTo(Math.min(timeMillis, timeByLog(wallClock.millis())));
        }
        if (behindMillis == 0 && timeMillis < last.time.stepAtMillis()) {
            // This holds until a majority has reported its clocks.
            behindMillis = last.time.stepMillis();
        }
        timeTerm = term;
        isLeading = true;
        beginHold();
    }

    /// This member does not lead.
    public synchronized void follows() {
        isLeading = false;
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
        EntryTime time = behindMillis > 0
                ? new EntryTime(lastMillis, lastMillis + holdMillis(), behindMillis)
                : EntryTime.of(lastMillis);
        last = new LoggedTime(timeTerm, time);
        return CommandBatch.withTime(payload, time);
    }

    /// Returns the answer to another member's query.
    public synchronized ClockReport report(ClockQuery query) {
        update();
        return new ClockReport(query, timeTerm, isLeading, wallClock.millis(), timeMillis, holdMillis());
    }

    /// Returns whether this member remembers a report of another member.
    public synchronized boolean hasReportOf(MemberId member) {
        return voterClocks.hasReportOf(member);
    }

    /// Another member has answered a query of this process.
    public synchronized void reported(MemberId from, ClockReport report) {
        update();
        // The sender has read its clocks at some moment since the query.
        long delayMillis =
                Math.ceilDiv(Math.max(0, updatedNanos - report.query().sentNanos()), NANOS_PER_MILLI);
        voterClocks.reported(from, report.wallMillis(), delayMillis, wallClock.millis(), updatedNanos);
        boolean isNewer = report.term() > timeTerm || (report.term() == timeTerm && report.isLeader());
        if (isLeading || !isNewer || delayMillis > VoterClocks.DELAY_MILLIS_MAX) {
            return;
        }
        long aheadMillis = timeMillis - report.clusterMillis();
        if (aheadMillis < -ROUNDING_MILLIS || aheadMillis > delayMillis + ROUNDING_MILLIS) {
            moveTo(report.clusterMillis() + Math.clamp(aheadMillis, 0, delayMillis));
        }
        timeTerm = report.term();
        if (report.isLeader()) {
            // This member converts the times of its clients by the moment of the leader's step.
            leaderHoldEndNanos = updatedNanos + report.holdMillis() * NANOS_PER_MILLI;
        }
    }

    /// An entry was applied. It can be of any age, so its time is only a lower bound.
    public synchronized void applied(LoggedTime entry) {
        if (entry.term > last.term || entry.time.millis() >= last.time.millis()) {
            last = entry;
        }
        lastMillis = Math.max(lastMillis, entry.time.millis());
    }
}
