package io.althing.client.stack;

import io.althing.api.v1.StackEvent;
import java.time.Instant;
import java.util.List;

/// A stack with its history. Versions, events, runs and plans begin with the newest one.
///
/// @param waiters in the order in which they get the lock
public record StackDetails(
        StackSummary summary,
        List<StackSummary.Holder> waiters,
        List<StackSummary.Version> versions,
        List<Event> events,
        List<StackRun> runs,
        List<StackPlan> plans) {
    /// What has happened to the lock, or a write that was refused.
    ///
    /// @param kind `LOCKED`, `UNLOCKED`, `UNLOCK_FORCED`, `LOCK_EXPIRED`, `LEASE_ENDED`,
    ///     `WRITE_REFUSED` or `JOURNAL_DISCARDED`
    /// @param user the user who has caused it
    /// @param who that of the lock which it concerns, as is `operation`
    public record Event(
            String kind, Instant time, String user, String lockId, String who, String operation, String detail) {
        static Event of(StackEvent event) {
            return new Event(
                    event.getKind().name(),
                    Instant.ofEpochMilli(event.getTimeMillis()),
                    event.getUser(),
                    event.getLockId(),
                    event.getWho(),
                    event.getOperation(),
                    event.getDetail());
        }
    }

    static StackDetails of(io.althing.api.v1.StackDetails details) {
        return new StackDetails(
                StackSummary.of(details.getSummary()),
                details.getWaitersList().stream().map(StackSummary.Holder::of).toList(),
                details.getVersionsList().stream().map(StackSummary.Version::of).toList(),
                details.getEventsList().stream().map(Event::of).toList(),
                details.getRunsList().stream().map(StackRun::of).toList(),
                details.getPlansList().stream().map(StackPlan::of).toList());
    }
}
