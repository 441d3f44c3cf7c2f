package io.althing.feature.transactions.state.model;

import org.jspecify.annotations.Nullable;

/// A transaction without its branches.
///
/// @param id chosen by the application, unique in the cluster; 1 to 128 characters
/// @param application that began it, for people and permissions; 1 to 128 characters without slashes
/// @param user who began it; empty while authentication is off
/// @param deadlineMillis since 1970. An active transaction is rolled back then, and the sender of a
///     message is asked. A saga that is not committed by then is rolled back; 0 for never
/// @param check where to ask whether the sender of a message has committed; null for other kinds
/// @param checks how often it was asked in vain
/// @param stuck branches whose calls have failed [RetryPolicy#stuckAfter] times in a row; the question to
///     the sender of a message counts as one
/// @param endedMillis 0 until it is over. It is deleted some time later
/// @param reason of the decision; before it, what the sender of a message last answered. Empty if there
///     is none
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
