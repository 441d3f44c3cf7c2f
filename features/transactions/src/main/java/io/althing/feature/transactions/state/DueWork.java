package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.Workspace;

/// What [TransactionOperation.RunDue] does: a bounded amount of work that is left over.
final class DueWork {
    private static final int TIMERS_MAX = 100;

    /// How many keys are deleted at once.
    private static final int DELETIONS_MAX = 1_000;

    private final Workspace keys;
    private final TransactionLog log;
    private final BranchScheduler scheduler;
    private int deletions;

    DueWork(Workspace keys, TransactionLog log, BranchScheduler scheduler) {
        this.keys = keys;
        this.log = log;
        this.scheduler = scheduler;
    }

    void run(long deleteBeforeMillis) {
        var due = TransactionKeys.timedUntil(TransactionKeys.TIMER, log.nowMillis());
        for (KeyValue timer : keys.rangeWithoutValues(due, TIMERS_MAX)) {
            var transaction = log.reader.entry(TransactionKeys.idOfTimed(timer.key()));
            if (transaction != null && scheduler.hasVisitsLeft()) {
                runTimer(transaction);
            }
        }
        int tooMany = log.reader.hasTooManyLocks()
                ? DELETIONS_MAX
                : keys.count(TransactionKeys.all(TransactionKeys.ENDED)) - TransactionsModule.OVER_MAX;
        delete(TransactionKeys.all(TransactionKeys.ENDED), Math.min(tooMany, DELETIONS_MAX));
        delete(TransactionKeys.timedUntil(TransactionKeys.ENDED, deleteBeforeMillis - 1), DELETIONS_MAX);
    }

    private void runTimer(TransactionEntry transaction) {
        var stored = transaction.stored();
        boolean isUndecided = transaction.state == TransactionState.ACTIVE
                || transaction.isSaga() && transaction.state == TransactionState.COMMITTING;
        if (isUndecided && stored.deadlineMillis() != 0 && stored.deadlineMillis() <= log.nowMillis()) {
            long timeoutMillis = stored.deadlineMillis() - stored.beganMillis();
            scheduler.decide(transaction, false, "it was not finished after " + timeoutMillis + " ms");
        } else {
            scheduler.proceed(transaction);
        }
    }

    /// Deletes transactions that are over, the oldest first.
    private void delete(KeyRange ended, int limit) {
        if (limit <= 0) {
            return;
        }
        for (KeyValue each : keys.rangeWithoutValues(ended, limit)) {
            var transaction = log.reader.entry(TransactionKeys.idOfTimed(each.key()));
            if (transaction == null || !deleteParts(transaction)) {
                return;
            }
            transaction.savedKeys.forEach(keys::delete);
            keys.delete(TransactionKeys.transaction(transaction.id()));
        }
    }

    /// Returns whether all are deleted. What is left of a large transaction can still be read.
    private boolean deleteParts(TransactionEntry transaction) {
        for (KeyValue part : keys.rangeWithoutValues(TransactionKeys.partsOf(transaction.id()), DELETIONS_MAX)) {
            if (deletions >= DELETIONS_MAX) {
                return false;
            }
            if (TransactionKeys.part(part.key()) == TransactionKeys.SPEC) {
                deleteLocks(transaction, TransactionKeys.number(part.key()));
            }
            keys.delete(part.key());
            deletions++;
        }
        return deletions < DELETIONS_MAX;
    }

    private void deleteLocks(TransactionEntry transaction, int branch) {
        for (String lock : log.reader.spec(transaction, branch).locks()) {
            var key = TransactionKeys.lock(lock);
            var pair = keys.get(key);
            if (pair != null && pair.value().toString().equals(transaction.id())) {
                keys.delete(key);
            }
            // Reading one that another transaction has now takes as long.
            deletions++;
        }
    }
}
