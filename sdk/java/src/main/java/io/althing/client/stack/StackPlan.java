package io.althing.client.stack;

import java.time.Instant;
import java.util.Optional;

/// A plan that was submitted for approval.
///
/// @param number from 1
/// @param serial of the state that it starts from
/// @param reviewed empty before the review
/// @param text empty in lists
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
        /// The state or the drift has changed before it was applied.
        SUPERSEDED
    }

    static StackPlan of(io.althing.api.v1.StackPlan plan) {
        return new StackPlan(
                plan.getNumber(),
                Status.valueOf(plan.getStatus().name()),
                plan.getDigest(),
                plan.getSerial(),
                plan.getSummary(),
                plan.getUser(),
                Instant.ofEpochMilli(plan.getTimeMillis()),
                plan.getReviewer(),
                StackFields.time(plan.getReviewedMillis()),
                plan.getText());
    }
}
