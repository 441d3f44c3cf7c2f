package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.TransactionTables.BranchId;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.Transaction;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.platform.state.Row;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A mutable working copy of a transaction, including the fields that only the state machine needs.
final class TransactionEntry {
    /// The transaction as it was when this copy was created.
    private final Transaction stored;

    /// The row from which this copy was created; null if the transaction is not stored yet, if
    /// only its outcome is, or if it is quick.
    final @Nullable Row<String, StoredTransaction> source;

    /// The row from which this copy was created if the details are deleted; otherwise null.
    final @Nullable StoredOutcome outcome;

    /// Null unless this is one of the [QuickTransactions].
    final QuickTransactions.@Nullable Place quick;

    /// Whether a quick transaction must move to the ordinary table when it is saved.
    boolean needsOrdinaryRow;

    /// The branches that are part of the transaction's row.
    final List<StoredBranch> firstBranches;

    /// The number of branches in the request that began the transaction. It is kept to recognise a
    /// retry of that request.
    final int begunBranches;

    final boolean isBegunSubmitted;
    final String team;

    TransactionState state;
    int checks;
    int branches;
    int stuck;
    long endedMillis;
    String reason;

    /// The number of saga steps that have started, and that a rollback must undo.
    int called;

    /// The number of branches that still have to finish in the decided direction.
    int open;

    /// The number of the branch at which the scheduler continues to examine branches; 0 if it has
    /// examined all.
    int next;

    /// The time at which the sender of a transactional message is next asked whether it has
    /// committed; 0 for never.
    long checkMillis;

    /// Whether [#stuck] currently includes the check call to the sender.
    private boolean isCheckCounted;

    /// Creates a transaction that is not stored yet.
    TransactionEntry(
            Transaction begun,
            int branches,
            boolean isSubmitted,
            String team,
            QuickTransactions.@Nullable Place quick) {
        this(new StoredTransaction(begun, 0, 0, 0, 0, 0, branches, isSubmitted, List.of(), team), null, null, quick);
    }

    TransactionEntry(StoredTransaction row, QuickTransactions.Place quick) {
        this(row, null, null, quick);
    }

    TransactionEntry(Row<String, StoredTransaction> source) {
        this(source.value(), source, null, null);
    }

    TransactionEntry(String id, StoredOutcome outcome) {
        this(
                new StoredTransaction(outcome.toTransaction(id), 0, 0, 0, 0, 0, 0, false, List.of(), ""),
                null,
                outcome,
                null);
    }

    private TransactionEntry(
            StoredTransaction row,
            @Nullable Row<String, StoredTransaction> source,
            @Nullable StoredOutcome outcome,
            QuickTransactions.@Nullable Place quick) {
        this.quick = quick;
        this.source = source;
        this.outcome = outcome;
        this.firstBranches = new ArrayList<>(row.firstBranches());
        this.stored = row.transaction();
        this.begunBranches = row.begunBranches();
        this.isBegunSubmitted = row.isBegunSubmitted();
        this.team = row.team();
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

    /// Returns the transaction as it was loaded. Use only its immutable fields, because the others
    /// may be outdated.
    Transaction stored() {
        return stored;
    }

    String id() {
        return stored.id();
    }

    BranchId branchId(int number) {
        return new BranchId(id(), number);
    }

    /// Returns whether some of the branches of this finished transaction are already deleted.
    boolean isPartlyDeleted() {
        return firstBranches.isEmpty() && branches > 0;
    }

    /// Deletes the row locks of the branches whose definitions are in this transaction's own row.
    /// Only a transaction that began as a quick one has such locks.
    ///
    /// @return how many locks were examined
    int deleteLocksOfRow(Workspace keys) {
        int examined = 0;
        for (StoredBranch branch : firstBranches) {
            if (branch.spec() instanceof BranchSpec spec) {
                deleteLocks(keys, id(), spec.locks());
                examined += spec.locks().size();
            }
        }
        return examined;
    }

    /// Deletes those of the row locks that no other transaction has acquired since.
    static void deleteLocks(Workspace keys, String id, List<String> locks) {
        for (String lock : locks) {
            if (id.equals(TransactionTables.LOCKS.get(keys, lock))) {
                TransactionTables.LOCKS.delete(keys, lock);
            }
        }
    }

    boolean isSaga() {
        return stored.kind() == TransactionKind.SAGA;
    }

    boolean isSeataSaga() {
        return stored.kind() == TransactionKind.SEATA_SAGA;
    }

    /// Returns whether the kind is TCC or XA, whose forward calls confirm work that the application
    /// has tried or prepared.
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

    /// Returns the row to store. Also updates the count of stuck calls, which includes a check call
    /// that keeps failing.
    StoredTransaction row(long timerMillis) {
        stuck += Boolean.compare(isCheckStuck(), isCheckCounted);
        isCheckCounted = isCheckStuck();
        return new StoredTransaction(
                transaction(),
                called,
                open,
                next,
                checkMillis,
                timerMillis,
                begunBranches,
                isBegunSubmitted,
                List.copyOf(firstBranches),
                team);
    }
}
