package io.althing.feature.transactions.state.model;

import org.jspecify.annotations.Nullable;

/// The state of a transaction, without its branches.
///
/// @param id an id that the application chooses and that is unique in the cluster; 1 to 128
///     characters
/// @param application the application that began it, for display and for permissions; 1 to 128
///     characters without slashes
/// @param user the user who began it; empty while authentication is off
/// @param deadlineMillis the deadline in milliseconds since 1970; 0 for none. At that time an
///     active transaction or an unfinished saga is rolled back, except that the sender of a message
///     with a `check` is asked instead
/// @param check the call that asks whether the sender of a message has committed; null for other
///     kinds
/// @param checks how many check calls have brought no decision
/// @param stuck the number of branches whose calls have failed [RetryPolicy#stuckAfter] times in a
///     row. A check call that keeps failing counts as one
/// @param endedMillis the time at which it finished, or 0 until then. It is deleted some time later
/// @param reason the reason for the decision. Before the decision, it is the last answer of a
///     message's sender. Empty if there is none
public record Transaction(
        String id,
        TransactionKind kind,
        TransactionState state,
        String application,
        String user,
        long beganMillis,
        long deadlineMillis,
        RetryPolicy retry,
        @Nullable BranchCall check,
        int checks,
        int branches,
        int stuck,
        long endedMillis,
        String reason) {}
