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

/// The clock of the *cluster time*, which is the date that state machines see. The leader writes it
/// into each log entry with commands. From feature level 2 on, it is used only for timestamps and
/// dates, and [SteadyClock] measures durations. Thread-safe.
///
/// The cluster time advances with the monotonic clock, and followers copy it from the leader. Wall
/// clocks only correct it, and only if a majority of the voters' clocks agree on the direction:
///
/// - A difference within the tolerance of one second is corrected gradually.
/// - If the clocks jump ahead, the cluster time *holds*: it ignores the jump for a while. For
///   example, it ignores a jump of two minutes for two minutes. The hold ends after
///   [#HOLD_MILLIS_MAX] at the latest, or when an operator accepts the jump. The time then catches
///   up in one *step*. If the clocks are set back during the hold, the jump has no effect.
/// - If the clocks jump back, the cluster time stays ahead, because it never goes back. It runs 1 %
///   slower until the clocks have caught up.
///
/// A timeout would end early if it started in an entry whose time lags, and a later entry had a
/// time that does not lag. Three rules prevent that:
///
/// - A member reports its wall clock only in reply to a query, so the report's maximum age is
///   known. The cluster time is corrected only by the part of a difference that this age cannot
///   explain. A late report corrects nothing.
/// - A leader whose time lags announces the coming step in each entry: see [EntryTime].
/// - A new leader continues the cluster time of the most recent leader that it or one of its voters
///   has followed. If its log has entries of a still later leader, it does not start ahead of the
///   time that it can derive from those entries.
public final class ClusterClock implements InstantSource {
    static final long HOLD_MILLIS_MAX = Duration.ofMinutes(10).toMillis();

    private static final System.Logger LOG = System.getLogger(ClusterClock.class.getName());
    private static final long NANOS_PER_MILLI = 1_000_000;

    /// The rate at which a small lead is corrected. If the cluster time is ahead of the wall clocks
    /// by at most one second, it loses one millisecond in every `CORRECTION` milliseconds.
    private static final long CORRECTION = 8;

    /// The slower rate of correction: one millisecond in every `SLOW_CORRECTION` milliseconds. It
    /// applies if the cluster time is more than one second ahead of the wall clocks, or at most one
    /// second behind them.
    private static final long SLOW_CORRECTION = 100;

    /// Clocks that agree can still differ by this much, because each reading is rounded to
    /// milliseconds.
    private static final long ROUNDING_MILLIS = 2;

    /// Clocks that are closer than this are taken to agree.
    private static final long AGREEMENT_MILLIS = TOLERANCE_MILLIS / 2;

    /// The time of a log entry, and the term of the leader that wrote it.
    public record LoggedTime(long term, EntryTime time) {
        /// Returns the time of a log entry, which must be an entry with commands.
        public static LoggedTime of(LogEntry entry) {
            return new LoggedTime(
                    entry.term(), CommandBatch.decode(entry.payload()).time());
        }
    }

    private final WallClock wallClock;
    private final MonotonicClock monotonicClock;
    private final VoterClocks voterClocks;

    /// The time and term of the last entry that this member has written or applied.
    private LoggedTime last;

    /// The highest time of any entry that this member has written or applied.
    private long lastMillis;

    /// The term of the leader whose cluster time this member continues. It is 0 if, since its
    /// start, this member has neither led nor learned the time from another member.
    private long timeTerm;

    private boolean isLeading;

    /// The cluster time at the monotonic time `updatedNanos`. `fractionNanos` holds the part below
    /// a millisecond.
    private long timeMillis;

    private long fractionNanos;
    private long updatedNanos;

    /// How far the cluster time is behind the clocks of a majority; see [ClockStatus].
    private long behindMillis;

    private long ownErrorMillis;
    private long holdEndNanos;
    private long leaderHoldEndNanos;

    /// Creates the clock at a member's start.
    ///
    /// @param last the time of the last entry in this member's log that has one; the time is 0 if
    ///     there is no such entry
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
        // Without recent clock reports, for example after a pause, keep the known difference from the majority's
        // clocks. Log entries then still announce a pending jump of the cluster time.
        long majorityMillis =
                range.isOfMajority() || !isKnown ? target(range, wallMillis, timeMillis) : timeMillis + behindMillis;
        ownErrorMillis = beyondTolerance(wallMillis - majorityMillis);
        hold(beyondTolerance(majorityMillis - timeMillis), range.isOfMajority());
    }

    /// Sets the cluster time, and adjusts [#behindMillis] so that the estimate of the majority's
    /// wall clocks stays the same.
    private void moveTo(long millis) {
        behindMillis = behindMillis == 0 ? 0 : beyondTolerance(behindMillis + timeMillis - millis);
        timeMillis = millis;
    }

    /// Returns the time to correct towards: the point in the majority's range that is nearest to
    /// `nearMillis`. If this member's own wall clock agrees with that point, returns the wall clock
    /// instead.
    private static long target(VoterClocks.Range range, long wallMillis, long nearMillis) {
        long majorityMillis = range.nearest(nearMillis);
        return range.isOfMajority() && Math.abs(wallMillis - majorityMillis) <= AGREEMENT_MILLIS
                ? wallMillis
                : majorityMillis;
    }

    private static long beyondTolerance(long millis) {
        return Math.abs(millis) > TOLERANCE_MILLIS ? millis : 0;
    }

    /// Derives the cluster time from the last log entry and the wall clocks. This is for a member
    /// that has not followed the leader of that entry, as after a restart of all members. If the
    /// entry announces a pending jump of the time, the result does not include that jump yet. No
    /// monotonic clock has measured the downtime, so a long downtime is treated like a jump of the
    /// wall clocks, which the cluster time follows only after a wait.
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

    /// Records how far the cluster time is behind the wall clocks. If the clocks have newly jumped
    /// ahead, starts the waiting period (the *hold*). On the leader, lets the cluster time jump
    /// once that period is over.
    ///
    /// @param isConfirmed whether a majority has recently reported the clocks that cause this
    ///     difference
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

    /// Starts the waiting period before the cluster time follows a jump of the wall clocks. A jump
    /// of ten seconds causes a wait of ten seconds. The wait lasts at least until the jump that the
    /// log has already announced, but never longer than [#HOLD_MILLIS_MAX].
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

    /// Returns the current cluster time in milliseconds since 1970.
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

    /// Notes that this member has become the leader.
    ///
    /// @param lastInLog the time of the last entry in its log that has one; may be null if that
    ///     entry is already applied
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
            // Until a majority has reported its clocks, assume that the cluster time is as far behind as the last
            // log entry says.
            behindMillis = last.time.stepMillis();
        }
        timeTerm = term;
        isLeading = true;
        beginHold();
    }

    /// Notes that this member is not the leader.
    public synchronized void follows() {
        isLeading = false;
    }

    /// Lets the cluster time follow a jump of the wall clocks now, at an operator's request,
    /// without the usual wait. Does nothing if this member does not lead, or if the jump is larger
    /// than `jumpMillisMax`.
    public synchronized void accept(long jumpMillisMax) {
        update();
        if (isLeading && behindMillis > 0 && behindMillis <= jumpMillisMax) {
            step("an operator has accepted it");
        }
    }

    /// Returns a copy of an encoded batch with the current cluster time written into it. Only the
    /// leader calls this.
    ///
    /// @param passedMillis see [EntryTime#passedMillis]
    public synchronized byte[] stamp(byte[] payload, long passedMillis) {
        lastMillis = millis();
        EntryTime time = announcing(lastMillis, passedMillis);
        last = new LoggedTime(timeTerm, time);
        return CommandBatch.withTime(payload, time);
    }

    /// Returns the current cluster time, with any pending jump.
    public synchronized EntryTime dates() {
        return announcing(millis(), EntryTime.NOT_MEASURED);
    }

    private EntryTime announcing(long millis, long passedMillis) {
        return behindMillis > 0
                ? new EntryTime(millis, millis + holdMillis(), behindMillis, passedMillis)
                : new EntryTime(millis, 0, 0, passedMillis);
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

    /// Handles the clock report with which another member has answered a query of this process.
    public synchronized void reported(MemberId from, ClockReport report) {
        update();
        // The sender read its clocks at some moment after the query was sent, so the time since the query bounds
        // the report's age.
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
            // Remember when the leader will let the cluster time jump, because converting the times of clients
            // depends on that moment.
            leaderHoldEndNanos = updatedNanos + report.holdMillis() * NANOS_PER_MILLI;
        }
    }

    /// Notes the time of an applied entry. The entry can be of any age, so its time is only a lower
    /// bound for the cluster time.
    public synchronized void applied(LoggedTime entry) {
        if (entry.term > last.term || entry.time.millis() >= last.time.millis()) {
            last = entry;
        }
        lastMillis = Math.max(lastMillis, entry.time.millis());
    }
}
