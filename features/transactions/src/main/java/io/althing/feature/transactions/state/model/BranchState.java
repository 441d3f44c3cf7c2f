package io.althing.feature.transactions.state.model;

/// The state of a branch of a transaction.
public enum BranchState {
    /// The branch's forward call has not succeeded yet.
    PENDING,
    /// The branch's forward call has succeeded: the saga step is done, or the participant has
    /// confirmed.
    DONE,
    /// The participant has refused the saga step. The backward call is still made, if there is one,
    /// because a delayed copy of the refused call could yet arrive.
    REFUSED,
    /// The branch's backward call has succeeded.
    UNDONE,
    /// The branch needed no call.
    SKIPPED,
    /// An operator has finished the branch by hand.
    RESOLVED
}
