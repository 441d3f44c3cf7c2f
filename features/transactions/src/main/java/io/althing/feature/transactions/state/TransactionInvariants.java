package io.althing.feature.transactions.state;

import static io.althing.feature.transactions.state.TransactionTables.QUICK_ENDED;
import static io.althing.feature.transactions.state.TransactionTables.QUICK_OPEN;
import static io.althing.feature.transactions.state.TransactionTables.TRANSACTIONS;
import static io.althing.platform.state.StateInvariant.require;

import io.althing.feature.transactions.state.BranchEntry.Stage;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.store.module.KeyspaceView;
import java.util.Objects;
import java.util.stream.Stream;

/// Checks the invariants between the rows of [TransactionsModule].
final class TransactionInvariants {
    private final KeyspaceView keys;
    private final TransactionReader reader;

    TransactionInvariants(KeyspaceView keys) {
        this.keys = keys;
        this.reader = new TransactionReader(keys);
    }

    void check() {
        TRANSACTIONS.all().scan(keys).forEach(row -> check(row.key(), new TransactionEntry(row)));
        Stream.concat(QUICK_OPEN.all().scan(keys), QUICK_ENDED.all().scan(keys)).forEach(row -> checkQuick(row.key()));
    }

    private void checkQuick(TransactionTables.ByAge key) {
        String id = key.transaction();
        var transaction = reader.entry(id);
        require(transaction != null && key.equals(QuickTransactions.keyOf(keys, id)), id + " is found by its id");
        check(id, Objects.requireNonNull(transaction));
        boolean isOpen = QUICK_OPEN.contains(keys, key);
        require(
                !TRANSACTIONS.contains(keys, id) && isOpen != QUICK_ENDED.contains(keys, key),
                id + " is in only one table");
        require(isOpen != transaction.state.isOver(), id + " is in the table for its state");
    }

    private void check(String id, TransactionEntry transaction) {
        require(transaction.state.isOver() == (transaction.endedMillis != 0), id + " has its end");
        if (transaction.state.isOver()) {
            // The branches of a finished transaction may already be deleted, so check only those that are left.
            require(
                    reader.branches(transaction).allMatch(branch -> branch.dueMillis == 0),
                    id + " has no call after its end");
            return;
        }
        require(
                transaction.firstBranches.size() == Math.min(transaction.branches, StoredTransaction.BRANCHES_MAX),
                id + " has its first branches in its own row");
        int open = 0;
        int stuck = transaction.isCheckStuck() ? 1 : 0;
        int due = 0;
        for (int number = 1; number <= transaction.branches; number++) {
            var branch = reader.branch(transaction, number);
            stuck += branch.isStuck(transaction) ? 1 : 0;
            due += branch.dueMillis == 0 ? 0 : 1;
            open += isOpen(transaction, branch) ? 1 : 0;
            require(
                    branch.dueMillis == 0 || branch.stage == Stage.FORWARD || branch.stage == Stage.BACKWARD,
                    "only a stage with a call has one that is due: " + id);
        }
        require(stuck == transaction.stuck, id + " knows how many of its branches are stuck");
        if (transaction.state != TransactionState.ACTIVE) {
            require(open == transaction.open, id + " knows how many of its branches are open");
            require(due > 0 || transaction.next != 0, id + " goes on");
        }
    }

    private static boolean isOpen(TransactionEntry transaction, BranchEntry branch) {
        return transaction.state == TransactionState.COMMITTING
                ? branch.stage != Stage.FORWARD_OVER
                : branch.stage != Stage.BACKWARD_OVER && !(transaction.isSaga() && branch.stage == Stage.IDLE);
    }
}
