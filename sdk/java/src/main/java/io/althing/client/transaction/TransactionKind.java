package io.althing.client.transaction;

/// The protocol that a transaction follows.
public enum TransactionKind {
    /// The cluster runs steps, and undoes them if one is refused.
    SAGA,
    /// The application calls `try` of each participant; the cluster calls `confirm` or `cancel`.
    TCC,
    /// Two-phase commit: the application prepares branches in databases, and the cluster ensures
    /// that all are committed or all are rolled back.
    XA,
    /// A message is delivered if its sender has committed.
    MESSAGE,
    /// Seata's automatic mode, only through Seata's clients.
    AT,
    /// A saga that Seata's state machine engine runs, only through Seata's clients.
    SEATA_SAGA;

    static TransactionKind of(io.althing.api.v1.TransactionKind wire) {
        return valueOf(wire.name());
    }

    io.althing.api.v1.TransactionKind toWire() {
        return io.althing.api.v1.TransactionKind.valueOf(name());
    }
}
