package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.TransactionTables.BranchId;
import io.althing.feature.transactions.state.model.Transaction;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.feature.transactions.state.model.TransactionState;

/// A transaction while it is changed, with what only the state machine needs to know.
final class TransactionEntry {
    /// As it was stored last.
    private final Transaction stored;

    /// Of the request that began the transaction, to recognise a repetition of it.
    final int begunBranches;

    final boolean isBegunSubmitted;

    TransactionState state;
    int checks;
    int branches;
    int stuck;
    long endedMillis;
    String reason;

    /// How many steps of a saga were called, and have to be undone in a rollback.
    int called;

    /// How many branches are not finished since the decision.
    int open;

    /// The branch from which on the others have to be looked at; 0 if all were.
    int next;

    /// When the sender of a message is asked next; 0 for never.
    long checkMillis;

    /// Whether [#stuck] counts the question to the sender.
    private boolean isCheckCounted;

    /// Creates a transaction that is not stored yet.
    TransactionEntry(Transaction begun, int branches, boolean isSubmitted) {
        this(new StoredTransaction(begun, 0, 0, 0, 0, 0, branches, isSubmitted));
    }

    TransactionEntry(StoredTransaction row) {
        this.stored = row.transaction();
        this.begunBranches = row.begunBranches();
        this.isBegunSubmitted = row.isBegunSubmitted();
        this.state = stored.state();
        this.checks = stored.checks();
        this.branches = stored.branches();
        this.stuck = stored.stuck();
        this.endedMillis = stored.endedMillis();
        this.reason = stored.reason();
        this.called = row.called();
        this.open = row.open();
        this.next = row.next();
        this.checkMillis = row.checkMillis();
        this.isCheckCounted = row.isCheckStuck();
    }

    /// Returns what never changes: the other components may be outdated.
    Transaction stored() {
        return stored;
    }

    String id() {
        return stored.id();
    }

    BranchId branchId(int number) {
        return new BranchId(id(), number);
    }

    boolean isSaga() {
        return stored.kind() == TransactionKind.SAGA;
    }

    boolean isSeataSaga() {
        return stored.kind() == TransactionKind.SEATA_SAGA;
    }

    /// Whether forward calls confirm what the application has tried or prepared.
    boolean hasTries() {
        return stored.kind() == TransactionKind.TCC || stored.kind() == TransactionKind.XA;
    }

    private Transaction transaction() {
        return new Transaction(
                stored.id(),
                stored.kind(),
                state,
                stored.application(),
                stored.user(),
                stored.beganMillis(),
                stored.deadlineMillis(),
                stored.retry(),
                stored.check(),
                checks,
                branches,
                stuck,
                endedMillis,
                reason);
    }

    boolean isCheckStuck() {
        return checkMillis != 0 && checks >= stored.retry().stuckAfter();
    }

    /// Counts the question to the sender if it is stuck now, and returns what is to be stored.
    StoredTransaction row(long timerMillis) {
        stuck += Boolean.compare(isCheckStuck(), isCheckCounted);
        isCheckCounted = isCheckStuck();
        return new StoredTransaction(transaction(), called, open, next, checkMillis, timerMillis, begunBranches, isBegunSubmitted);
    }
}
