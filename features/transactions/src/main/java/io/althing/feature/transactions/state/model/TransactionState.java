package io.althing.feature.transactions.state.model;

/// The state of a transaction. A single log entry, the decision, changes [#ACTIVE] to [#COMMITTING]
/// or [#ROLLING_BACK].
public enum TransactionState {
    /// The transaction is not decided, and the application can add branches. A saga has this state
    /// only until it is submitted.
    ACTIVE,
    /// The forward call of each branch is made until it succeeds. Only a saga can still be rolled back.
    COMMITTING,
    /// The backward call of each branch is made until it succeeds.
    ROLLING_BACK,
    COMMITTED,
    ROLLED_BACK;

    public boolean isOver() {
        return this == COMMITTED || this == ROLLED_BACK;
    }
}
