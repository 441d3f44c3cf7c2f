package io.althing.client.stack;

import java.time.Instant;
import java.util.List;

/// A stack with its history. Versions, events, runs and plans are listed newest first.
///
/// @param waiters the clients that wait for the lock, in the order in which they will get it
public record StackDetails(
        StackSummary summary,
        List<StackSummary.Holder> waiters,
        List<StackSummary.Version> versions,
        List<Event> events,
        List<StackRun> runs,
        List<StackPlan> plans) {
    /// An event in a stack's history, such as a change of its lock or a rejected write.
    ///
    /// @param kind `LOCKED`, `UNLOCKED`, `UNLOCK_FORCED`, `LOCK_EXPIRED`, `LEASE_ENDED`,
    ///     `WRITE_REFUSED` or `JOURNAL_DISCARDED`
    /// @param user the user who caused the event
    /// @param who the client that held the affected lock
    /// @param operation the operation for which that lock was held
    public record Event(
            String kind, Instant time, String user, String lockId, String who, String operation, String detail) {}
}
