package io.althing.client.transaction;

/// How a transaction reaches its end.
public enum TransactionKind {
    /// The cluster runs steps, and undoes them if one is refused.
    SAGA,
    /// The application calls `try` of each participant; the cluster calls `confirm` or `cancel`.
    TCC,
    /// The application prepares branches in databases; the cluster has them committed or rolled
    /// back.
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
