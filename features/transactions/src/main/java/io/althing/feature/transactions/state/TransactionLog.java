package io.althing.feature.transactions.state;

import static io.althing.feature.transactions.state.TransactionTables.BRANCHES;
import static io.althing.feature.transactions.state.TransactionTables.TRANSACTIONS;

import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.store.module.Workspace;

/// Loads and saves the transactions and branches that one request changes.
final class TransactionLog {
    /// How far the due time of an immediate call is backdated. Followers also make calls, to
    /// participants that are connected to them, and their clocks may be behind.
    private static final long CLOCK_DIFFERENCE_MILLIS = 10_000;

    final TransactionReader reader;
    private final Workspace keys;

    TransactionLog(Workspace keys) {
        this.keys = keys;
        this.reader = new TransactionReader(keys);
    }

    long nowMillis() {
        return keys.timeMillis();
    }

    /// See [Workspace#timeAfter].
    long timeAfter(long delayMillis) {
        return keys.timeAfter(delayMillis);
    }

    /// See [Workspace#calendarMillis].
    long calendarMillis() {
        return keys.calendarMillis();
    }

    /// Returns the due time for a call or a timer that is to run immediately.
    long atOnce() {
        return Math.max(1, nowMillis() - CLOCK_DIFFERENCE_MILLIS);
    }

    TransactionEntry transaction(String id) {
        var transaction = reader.entry(id);
        if (transaction == null) {
            throw TransactionRefusal.NO_SUCH_TRANSACTION.of(id);
        }
        return transaction;
    }

    BranchEntry branch(TransactionEntry transaction, String name) {
        var branch = reader.branch(transaction, name);
        if (branch == null) {
            throw TransactionRefusal.NO_SUCH_BRANCH.of(name);
        }
        return branch;
    }

    void save(TransactionEntry transaction) {
        TRANSACTIONS.put(keys, transaction.id(), transaction.row(timerMillis(transaction)));
    }

    private long timerMillis(TransactionEntry transaction) {
        var stored = transaction.stored();
        boolean isUndecided = transaction.state == TransactionState.ACTIVE && transaction.checkMillis == 0
                || transaction.isSaga() && transaction.state == TransactionState.COMMITTING;
        if (transaction.next != 0) {
            return atOnce();
        }
        return isUndecided ? stored.deadlineMillis() : 0;
    }

    /// Saves a branch. This also updates the transaction's count of stuck branches, so save the
    /// transaction afterwards.
    void save(TransactionEntry transaction, BranchEntry branch) {
        BRANCHES.put(keys, transaction.branchId(branch.number), branch.row(transaction, calendarMillis()));
    }
}
