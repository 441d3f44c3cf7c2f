package io.althing.feature.transactions.state;

import static io.althing.feature.transactions.state.TransactionTables.BRANCHES;
import static io.althing.feature.transactions.state.TransactionTables.OUTCOMES;
import static io.althing.feature.transactions.state.TransactionTables.SPECS;
import static io.althing.feature.transactions.state.TransactionTables.TRANSACTIONS;

import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.Transaction;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.platform.encoding.ValueCodec;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.Workspace;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Loads and saves the transactions and branches that one request changes. It works on one
/// transaction at a time, and writes that transaction's row only in [#flush]. So several operations
/// on one transaction read and write the row once.
final class TransactionLog {
    /// How far the due time of an immediate call is backdated. Followers also make calls, to
    /// participants that are connected to them, and their clocks may be behind.
    private static final long CLOCK_DIFFERENCE_MILLIS = 10_000;

    /// The size up to which the definition of a branch is stored with its progress. A larger
    /// definition gets its own row, which calls do not rewrite.
    private static final int SMALL_SPEC_BYTES = 512;

    /// The same for [QuickTransactions], whose rows also hold the names of their row locks.
    private static final int QUICK_SPEC_BYTES = 1_024;

    /// The row locks of a quick transaction are deleted by the report that ends it, and a request
    /// has up to 100 reports.
    private static final int QUICK_LOCKS_MAX = 8;

    final TransactionReader reader;
    private final Workspace keys;
    private @Nullable TransactionEntry current;
    private boolean isChanged;

    TransactionLog(Workspace keys) {
        this.keys = keys;
        this.reader = new TransactionReader(keys);
    }

    long nowMillis() {
        return keys.timeMillis();
    }

    ClusterTime time() {
        return keys.time();
    }

    /// Returns the steady time at which a transaction times out, or 0 for never.
    long timeoutEndMillis(Transaction stored) {
        return stored.deadlineMillis() == 0
                ? 0
                : time().endOf(stored.beganMillis(), stored.deadlineMillis() - stored.beganMillis());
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

    /// Makes a transaction the current one, and returns it; null if it does not exist.
    @Nullable
    TransactionEntry find(String id) {
        if (current == null || !current.id().equals(id)) {
            flush();
            current = reader.entry(id);
        }
        return current;
    }

    TransactionEntry transaction(String id) {
        var transaction = find(id);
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

    /// Saves the current transaction, or a new one for which [#find] has just returned null.
    void save(TransactionEntry transaction) {
        current = transaction;
        isChanged = true;
    }

    /// Moves a quick transaction to the ordinary table. Does nothing for other transactions.
    void makeOrdinary(TransactionEntry transaction) {
        if (transaction.quick != null) {
            transaction.needsOrdinaryRow = true;
            save(transaction);
        }
    }

    /// Writes the row of the current transaction if it was saved. No transaction is current
    /// afterwards.
    void flush() {
        if (current != null && isChanged) {
            var row = current.row(timerMillis(current));
            if (current.outcome instanceof StoredOutcome old) {
                OUTCOMES.table().put(keys, current.id(), StoredOutcome.of(current, old.revision(), old.fingerprint()));
            } else if (current.quick != null) {
                QuickTransactions.store(keys, current, current.quick, row);
            } else if (current.source == null) {
                TRANSACTIONS.put(keys, current.id(), row);
            } else {
                TRANSACTIONS.replace(keys, current.source, row);
            }
        }
        current = null;
        isChanged = false;
        reader.forget();
    }

    /// Deletes the row of the current transaction, which was not saved.
    void delete(TransactionEntry transaction) {
        TRANSACTIONS.deleteRow(keys, Objects.requireNonNull(transaction.source));
        flush();
    }

    private long timerMillis(TransactionEntry transaction) {
        var stored = transaction.stored();
        boolean isUndecided = transaction.state == TransactionState.ACTIVE && transaction.checkMillis == 0
                || transaction.isSaga() && transaction.state == TransactionState.COMMITTING;
        if (transaction.next != 0) {
            return atOnce();
        }
        if (isUndecided && keys.featureLevel() >= FeatureLevel.THIRD && transaction.source != null) {
            // A new computation can give a slightly later deadline, which would move the entry of its index.
            var old = transaction.source.value();
            if (old.next() == 0 && old.timerMillis() != 0) {
                return old.timerMillis();
            }
        }
        return isUndecided ? timeoutEndMillis(stored) : 0;
    }

    /// Saves a branch. This also updates the transaction's count of stuck branches, so save the
    /// transaction afterwards.
    void save(TransactionEntry transaction, BranchEntry branch) {
        var row = branch.row(transaction, calendarMillis());
        if (branch.number > StoredTransaction.BRANCHES_MAX) {
            BRANCHES.put(keys, transaction.branchId(branch.number), row);
            return;
        }
        if (branch.number > transaction.firstBranches.size()) {
            transaction.firstBranches.add(row);
        } else {
            transaction.firstBranches.set(branch.number - 1, row);
        }
        save(transaction);
    }

    /// Saves a branch with a new definition. A definition with row locks gets its own row, unless
    /// the transaction is quick.
    void save(TransactionEntry transaction, BranchEntry branch, BranchSpec spec) {
        boolean isSmall = transaction.quick == null
                ? spec.locks().isEmpty() && ValueCodec.sizeOf(spec) <= SMALL_SPEC_BYTES
                : spec.locks().size() <= QUICK_LOCKS_MAX && ValueCodec.sizeOf(spec) <= QUICK_SPEC_BYTES;
        boolean hadOwnRow = branch.spec == null && reader.hasBranch(transaction, branch.number);
        branch.spec = isSmall && !hadOwnRow ? spec : null;
        if (branch.spec == null) {
            SPECS.put(keys, transaction.branchId(branch.number), spec);
        }
        save(transaction, branch);
    }
}
