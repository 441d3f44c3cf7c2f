package io.althing.client.stack;

import java.time.Instant;
import java.util.Optional;

/// A plan that was submitted for approval.
///
/// @param number the plan's number, starting at 1
/// @param serial the serial of the state on which the plan is based
/// @param reviewed when the plan was reviewed; empty if it has not been
/// @param text the plan's text; empty when the plan is part of a list
public record StackPlan(
        long number,
        Status status,
        String digest,
        long serial,
        String summary,
        String user,
        Instant time,
        String reviewer,
        Optional<Instant> reviewed,
        String text) {
    /// The status of a plan.
    public enum Status {
        PENDING,
        APPROVED,
        REJECTED,
        APPLIED,
        /// The plan is obsolete, because the state or the drift changed before it was applied.
        SUPERSEDED
    }
}
