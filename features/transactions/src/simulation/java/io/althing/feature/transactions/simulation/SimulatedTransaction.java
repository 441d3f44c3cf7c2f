package io.althing.feature.transactions.simulation;

import io.althing.feature.transactions.state.model.TransactionKind;
import java.util.SortedMap;
import java.util.TreeMap;

/// A transaction as its application and the participants know it.
final class SimulatedTransaction {
    /// What the sender of a message has done in its own database.
    enum Sender {
        UNDECIDED,
        COMMITTED,
        ROLLED_BACK
    }

    final String id;
    final TransactionKind kind;

    /// The branches by name, which is also their order of registration.
    final SortedMap<String, BranchWork> branches = new TreeMap<>();

    Sender sender = Sender.UNDECIDED;

    /// Whether the cluster has confirmed a commit, or a rollback, to the application.
    boolean isCommitConfirmed;

    boolean isRollbackConfirmed;

    SimulatedTransaction(String id, TransactionKind kind) {
        this.id = id;
        this.kind = kind;
    }

    @Override
    public String toString() {
        return kind + " " + id + " " + branches.values();
    }
}
