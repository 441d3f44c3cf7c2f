package io.althing.feature.transactions.state.model;

/// Where a branch is.
public enum BranchState {
    /// Its forward call has not succeeded yet.
    PENDING,
    /// Its forward call has succeeded: the step of a saga is done, or a participant has confirmed.
    DONE,
    /// The participant has refused the step of a saga. Its backward call follows, if it has one, as a
    /// delayed copy of the refused call could still arrive.
    REFUSED,
    /// Its backward call has succeeded.
    UNDONE,
    /// There was nothing to call.
    SKIPPED,
    /// An operator has finished it by hand.
    RESOLVED
}
