package io.althing.store.module;

/// The cluster time of a log entry, in milliseconds since 1970.
///
/// If the clocks of a majority jump ahead, the cluster time first ignores the jump for a while, and
/// then catches up in one *step*. Entries of this waiting period announce the step. A timeout that
/// starts in the period can therefore add the step to its deadline and keep its real length: see
/// [Workspace#timeAfter].
///
/// @param millis the time; 0 if the entry has none
/// @param stepAtMillis the earliest cluster time at which the step happens; 0 if none is announced
/// @param stepMillis the size of the step; 0 if none is announced
public record EntryTime(long millis, long stepAtMillis, long stepMillis) {
    /// Returns a time that announces no step.
    public static EntryTime of(long millis) {
        return new EntryTime(millis, 0, 0);
    }

    /// Returns the cluster time at which a delay that starts now will end. The announced step is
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
                : new EntryTime(laterMillis, stepAtMillis, Math.max(0, millis + stepMillis - laterMillis));
    }
}
