package io.althing.store.module;

/// The time that the leader writes into a log entry: the cluster's date, in milliseconds since
/// 1970, and the time since the previous entry. The store derives the [ClusterTime] from it.
///
/// If the clocks of a majority jump ahead, the date first ignores the jump for a while, and then
/// catches up in one *step*. Entries of this waiting period announce the step, so that timestamps
/// can include it. At feature level 1, the deadlines of timeouts include it too: see [#after].
///
/// @param millis the date; 0 if the entry has none
/// @param stepAtMillis the earliest date at which the step happens; 0 if none is announced
/// @param stepMillis the size of the step; 0 if none is announced
/// @param passedMillis how much time has provably passed since the previous entry with commands;
///     [#NOT_MEASURED] at feature level 1
public record EntryTime(long millis, long stepAtMillis, long stepMillis, long passedMillis) {
    public static final long NOT_MEASURED = -1;

    /// Creates a time that has only a date.
    public EntryTime(long millis, long stepAtMillis, long stepMillis) {
        this(millis, stepAtMillis, stepMillis, NOT_MEASURED);
    }

    public boolean isMeasured() {
        return passedMillis != NOT_MEASURED;
    }

    /// Returns a time that announces no step.
    public static EntryTime of(long millis) {
        return new EntryTime(millis, 0, 0);
    }

    /// Returns the date at which a delay that starts now will end. The announced step is
    /// added if it happens before the delay ends.
    public long after(long delayMillis) {
        long endMillis = millis + delayMillis;
        return endMillis < stepAtMillis || endMillis > Long.MAX_VALUE - stepMillis ? endMillis : endMillis + stepMillis;
    }

    /// Returns the start time to store for a period whose end will later be computed as start plus
    /// length. The start is shifted so that this sum accounts for an announced step.
    ///
    /// @param lengthMillis the length of the period; 0 if it never ends
    public long startOf(long lengthMillis) {
        return lengthMillis > 0 ? after(lengthMillis) - lengthMillis : calendarMillis();
    }

    /// Returns this time plus the announced step, which is the time that the members' clocks show.
    public long calendarMillis() {
        return millis + stepMillis;
    }

    /// Returns this time, advanced to `laterMillis` if that is later. The announced step shrinks by
    /// the same amount, because the later time may already include it.
    public EntryTime atLeast(long laterMillis) {
        return laterMillis <= millis
                ? this
                : new EntryTime(
                        laterMillis, stepAtMillis, Math.max(0, millis + stepMillis - laterMillis), passedMillis);
    }
}
