package io.althing.store.module;

/// The time of a log entry, in milliseconds since 1970.
///
/// When the clocks of a majority jump ahead, the cluster's time goes on without the jump for a
/// while, and then takes it in one step. Entries of that period announce the step, so that what
/// begins in it keeps its length: see [Workspace#timeAfter].
///
/// @param millis 0 if the entry has no time
/// @param stepAtMillis the earliest time at which the step is taken; 0 if none is announced
/// @param stepMillis the size of the step; 0 if none is announced
public record EntryTime(long millis, long stepAtMillis, long stepMillis) {
    /// Returns a time that announces no step.
    public static EntryTime of(long millis) {
        return new EntryTime(millis, 0, 0);
    }

    /// Returns the time after a delay, which includes the step if the delay lasts that long.
    public long after(long delayMillis) {
        long endMillis = millis + delayMillis;
        return endMillis < stepAtMillis || endMillis > Long.MAX_VALUE - stepMillis ? endMillis : endMillis + stepMillis;
    }

    /// Returns the time to record as the start of a period whose end is computed from it later.
    ///
    /// @param lengthMillis 0 if it has no end
    public long startOf(long lengthMillis) {
        return lengthMillis > 0 ? after(lengthMillis) - lengthMillis : calendarMillis();
    }

    /// Returns the time as it would be after the step.
    public long calendarMillis() {
        return millis + stepMillis;
    }

    /// Returns this time as seen from a later one, which may include the step already.
    public EntryTime atLeast(long laterMillis) {
        return laterMillis <= millis
                ? this
                : new EntryTime(laterMillis, stepAtMillis, Math.max(0, millis + stepMillis - laterMillis));
    }
}
