package io.althing.feature.transactions.state;

import static io.althing.feature.transactions.state.TransactionTables.BARRIER;
import static io.althing.feature.transactions.state.TransactionTables.BRANCHES;
import static io.althing.feature.transactions.state.TransactionTables.DEADLINES;
import static io.althing.feature.transactions.state.TransactionTables.ENDED;
import static io.althing.feature.transactions.state.TransactionTables.NUMBERS;
import static io.althing.feature.transactions.state.TransactionTables.OUTCOMES;
import static io.althing.feature.transactions.state.TransactionTables.RESULTS;
import static io.althing.feature.transactions.state.TransactionTables.SPECS;
import static io.althing.feature.transactions.state.TransactionTables.TIMERS;
import static io.althing.feature.transactions.state.TransactionTables.TRANSACTIONS;

import io.althing.feature.transactions.state.TransactionTables.BranchId;
import io.althing.feature.transactions.state.TransactionTables.Timed;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.platform.state.Empty;
import io.althing.platform.state.Row;
import io.althing.platform.state.Slice;
import io.althing.platform.state.Table;
import io.althing.store.module.Workspace;
import java.util.List;

/// Executes [TransactionOperation.RunDue]: runs a bounded number of due timers, and deletes old
/// transactions.
final class DueTransactions {
    private static final int TIMERS_MAX = 100;

    /// The approximate maximum number of rows that one log entry deletes.
    private static final int DELETIONS_MAX = 1_000;

    /// The row of a finished transaction, and its usual entries in indexes.
    private static final int ROWS_OF_TRANSACTION = 3;

    /// How many outcomes one log entry deletes. That is more than it can add, so none pile up.
    private static final int OUTCOMES_MAX = 500;

    private final Workspace keys;
    private final TransactionLog log;
    private final BranchScheduler scheduler;
    private int deletions;

    DueTransactions(Workspace keys, TransactionLog log, BranchScheduler scheduler) {
        this.keys = keys;
        this.log = log;
        this.scheduler = scheduler;
    }

    void run(long keepMillis, int overMax) {
        // Decided transactions go first, so that a flood of timeouts cannot keep them from ending.
        runTimers(TIMERS);
        if (QuickTransactions.existAt(keys)) {
            moveSlowTransactions();
        }
        runTimers(DEADLINES);
        long expiredMillis = log.time().timestampAgo(keepMillis);
        var locks = SurplusLocks.of(keys);
        delete(locks.ofLargeTeams(), expiredMillis);
        int surplus = Math.min(log.reader.surplus(overMax, locks), DELETIONS_MAX);
        if (surplus > 0) {
            delete(ENDED.all().surplus(keys, surplus, each -> accountOf(each.transaction())), expiredMillis);
        }
        delete(ENDED.all().through(expiredMillis).keys(keys, DELETIONS_MAX), expiredMillis);
        if (log.reader.keepsOutcomes()) {
            OUTCOMES.deleteExpired(keys, keepMillis, OUTCOMES_MAX);
            TransactionTables.WORK.deleteExpired(keys, keepMillis + TransactionsModule.WORK_KEPT_MILLIS, OUTCOMES_MAX);
        }
        if (QuickTransactions.existAt(keys)) {
            QuickTransactions.dropOld(keys, keepMillis, overMax);
        }
    }

    private void moveSlowTransactions() {
        for (int i = 0; i < TIMERS_MAX && QuickTransactions.slowest(keys) instanceof String id; i++) {
            log.makeOrdinary(log.transaction(id));
            log.flush();
            if (keys.budget().isSpent()) {
                break;
            }
        }
    }

    private void runTimers(Table<Timed, Empty> timers) {
        for (Timed timer : timers.all().through(log.nowMillis()).keys(keys, TIMERS_MAX)) {
            if (scheduler.hasVisitsLeft()) {
                runTimer(log.transaction(timer.transaction()));
                log.flush();
            }
            if (keys.budget().isSpent()) {
                break;
            }
        }
    }

    private void runTimer(TransactionEntry transaction) {
        var stored = transaction.stored();
        boolean isUndecided = transaction.state == TransactionState.ACTIVE
                || transaction.isSaga() && transaction.state == TransactionState.COMMITTING;
        // If no branch waits for a visit, the timer that is due can only be that of the timeout.
        boolean isLate =
                (log.time().isSteady() && transaction.next == 0) || log.timeoutEndMillis(stored) <= log.nowMillis();
        if (isUndecided && stored.deadlineMillis() != 0 && isLate) {
            long timeoutMillis = stored.deadlineMillis() - stored.beganMillis();
            scheduler.decide(transaction, false, "it was not finished after " + timeoutMillis + " ms");
        } else {
            scheduler.proceed(transaction);
        }
    }

    private long accountOf(String transaction) {
        return keys.accountOf(TRANSACTIONS.bytesOf(transaction));
    }

    /// Deletes finished transactions, and keeps the outcomes of those that ended after `expiredMillis`.
    private void delete(List<Timed> ended, long expiredMillis) {
        for (Timed each : ended) {
            if (!mayDelete()) {
                return;
            }
            var transaction = log.transaction(each.transaction());
            if (each.dueMillis() > expiredMillis && log.reader.keepsOutcomes()) {
                keepOutcome(transaction);
            }
            deletions += transaction.deleteLocksOfRow(keys);
            if (hasParts(transaction) && !deleteParts(transaction.id())) {
                // No branch may outlive its entries in the barrier, or a repeated call would count as the first.
                transaction.firstBranches.clear();
                log.save(transaction);
                log.flush();
                return;
            }
            log.delete(transaction);
            deletions += ROWS_OF_TRANSACTION;
        }
    }

    /// Stores the outcome, and charges it to the user who is charged for the transaction.
    private void keepOutcome(TransactionEntry transaction) {
        var first = new FirstRequest(log.reader, transaction);
        var outcome = StoredOutcome.of(transaction, first.revision(), first.fingerprint());
        keys.runOnAccount(accountOf(transaction.id()), () -> OUTCOMES.table().put(keys, transaction.id(), outcome));
    }

    /// Returns whether a transaction may have rows in other tables.
    private boolean hasParts(TransactionEntry transaction) {
        return transaction.isSaga()
                || transaction.branches > transaction.firstBranches.size()
                || transaction.firstBranches.stream().anyMatch(branch -> branch.spec() == null)
                || BARRIER.where(transaction.id()).first(keys) != null;
    }

    /// Deletes a bounded number of a transaction's dependent rows, and returns whether all are
    /// gone. A row is deleted before the rows that it refers to, so a partly deleted transaction
    /// can still be read.
    private boolean deleteParts(String id) {
        deleteSome(NUMBERS.where(id));
        for (Row<BranchId, BranchSpec> spec;
                mayDelete() && (spec = SPECS.where(id).first(keys)) != null; ) {
            List<String> locks = spec.value().locks();
            TransactionEntry.deleteLocks(keys, id, locks);
            SPECS.delete(keys, spec.key());
            // Count all locks, because reading a lock that now belongs to another transaction costs as much as
            // deleting it.
            deletions += 1 + locks.size();
        }
        List.of(BRANCHES, RESULTS, BARRIER).forEach(table -> deleteSome(table.where(id)));
        return mayDelete();
    }

    private boolean mayDelete() {
        return deletions == 0 || deletions < DELETIONS_MAX && !keys.budget().isSpent();
    }

    private void deleteSome(Slice<?, ?> rows) {
        if (mayDelete()) {
            deletions += rows.delete(keys, DELETIONS_MAX - deletions);
        }
    }
}
