package io.althing.feature.transactions.state.model;

/// The protocol that a transaction follows. All kinds use the same states and the same kinds of
/// calls.
public enum TransactionKind {
    /// The coordinator runs the steps. If one is refused, it runs the compensations of the others, in
    /// reverse order.
    SAGA,
    /// The application calls `try` of each participant. The coordinator calls `confirm` or `cancel`.
    TCC,
    /// The application prepares the branches of XA resources. The coordinator has them committed or
    /// rolled back.
    XA,
    /// A transactional message: the branches are delivered only if the sender's local transaction
    /// commits. If the sender does not report the outcome, the coordinator asks it.
    MESSAGE,
    /// Seata's automatic mode: participants keep undo logs, and the cluster keeps their row locks.
    AT,
    /// Seata's saga mode: an engine in the application runs the steps and reports how they have ended.
    /// The coordinator asks it to continue or to compensate. The only branch stands for the engine.
    SEATA_SAGA
}
