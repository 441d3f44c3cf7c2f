package io.althing.node.request;

import io.althing.node.environment.MonotonicClock;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.EntryTime;

/// Measures the *steady time* of [ClusterTime], on which deadlines are based. That time advances
/// only with monotonic clocks, so a wrong wall clock cannot end a lease early. Thread-safe.
///
/// The leader writes into each entry how much time has passed since the previous entry of its log,
/// and the store adds these amounts up. A new leader did not see when the previous entry was
/// written, so it counts from a moment at which that entry certainly existed. If the leader has
/// applied the entry, that is the moment of applying, or its own start if that came later.
/// Otherwise it is the moment of its election. So the sum between any two entries is at most the
/// time that has really passed, whichever members have led, restarted or been paused.
public final class SteadyClock {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /// The time without an entry after which [#needsEntry] asks for one.
    private static final long RECORD_NANOS = 30_000 * NANOS_PER_MILLI;

    private final MonotonicClock monotonicClock;
    private ClusterTime applied;
    private long appliedIndex;
    private long appliedNanos;
    private long askedNanos;

    /// On the leader, the moment up to which the entries of its log have counted the time.
    private long countedNanos;

    private long takenMillis;
    private boolean isLeading;

    /// Creates the clock at a member's start, with the index and the time of its store.
    public SteadyClock(MonotonicClock monotonicClock, long index, ClusterTime time) {
        this.monotonicClock = monotonicClock;
        this.applied = time;
        this.appliedIndex = index;
        this.appliedNanos = monotonicClock.nanoTime();
        this.askedNanos = appliedNanos;
    }

    /// Notes the time after an entry with commands, or after a snapshot.
    public synchronized void applied(long index, ClusterTime time) {
        applied = time;
        appliedIndex = index;
        appliedNanos = monotonicClock.nanoTime();
    }

    /// Notes that this member has become the leader.
    ///
    /// @param lastIndex the index of the last entry with commands in its log; may be 0 if that
    ///     entry is already applied
    public synchronized void leads(long lastIndex) {
        isLeading = true;
        countedNanos = lastIndex <= appliedIndex ? appliedNanos : monotonicClock.nanoTime();
    }

    /// Notes that this member is not the leader.
    public synchronized void follows() {
        isLeading = false;
    }

    /// Returns the time since the previous entry, for an entry that is proposed now. It is 0 before
    /// the call of [#leads].
    public synchronized long takePassedMillis() {
        takenMillis = isLeading ? (monotonicClock.nanoTime() - countedNanos) / NANOS_PER_MILLI : 0;
        countedNanos += takenMillis * NANOS_PER_MILLI;
        return takenMillis;
    }

    /// Notes that Raft has refused the entry of the last call of [#takePassedMillis], so that the
    /// next entry counts its time.
    public synchronized void refused() {
        countedNanos -= takenMillis * NANOS_PER_MILLI;
    }

    /// Returns whether the leader of an idle cluster should append an entry now, only to record the
    /// time. It returns true at most once in each interval.
    public synchronized boolean needsEntry() {
        long nowNanos = monotonicClock.nanoTime();
        boolean isDue =
                applied.isSteady() && nowNanos - appliedNanos >= RECORD_NANOS && nowNanos - askedNanos >= RECORD_NANOS;
        askedNanos = isDue ? nowNanos : askedNanos;
        return isDue;
    }

    /// Returns the current time, with the given date. The steady time is a lower bound: it lags by
    /// the time that the last entry took from the leader to this member's store.
    public synchronized ClusterTime now(EntryTime dates) {
        long sinceMillis = (monotonicClock.nanoTime() - appliedNanos) / NANOS_PER_MILLI;
        return applied.isSteady()
                ? new ClusterTime(applied.millis() + sinceMillis, dates, applied.marks())
                : ClusterTime.of(dates);
    }
}
