package io.althing.feature.transactions.state;

import static io.althing.feature.transactions.state.TransactionTables.BARRIER;
import static io.althing.feature.transactions.state.TransactionTables.BRANCHES;
import static io.althing.feature.transactions.state.TransactionTables.ENDED;
import static io.althing.feature.transactions.state.TransactionTables.LOCKS;
import static io.althing.feature.transactions.state.TransactionTables.NUMBERS;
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
import io.althing.store.module.Workspace;
import java.util.List;

/// What [TransactionOperation.RunDue] does: a bounded amount of work that is left over.
final class DueTransactions {
    private static final int TIMERS_MAX = 100;

    /// How many keys are deleted at once.
    private static final int DELETIONS_MAX = 1_000;

    private final Workspace keys;
    private final TransactionLog log;
    private final BranchScheduler scheduler;
    private int deletions;

    DueTransactions(Workspace keys, TransactionLog log, BranchScheduler scheduler) {
        this.keys = keys;
        this.log = log;
        this.scheduler = scheduler;
    }

    void run(long keepMillis) {
        for (Timed timer : TIMERS.all().through(log.nowMillis()).keys(keys, TIMERS_MAX)) {
            if (scheduler.hasVisitsLeft()) {
                runTimer(log.transaction(timer.transaction()));
            }
            if (keys.budget().isSpent()) {
                break;
            }
        }
        delete(ENDED.all(), Math.min(log.reader.surplus(), DELETIONS_MAX));
        delete(ENDED.all().through(log.nowMillis() - keepMillis), DELETIONS_MAX);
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
    private void delete(Slice<Timed, Empty> ended, int limit) {
        for (Timed each : limit > 0 ? ended.keys(keys, limit) : List.<Timed>of()) {
            if (!deleteParts(each.transaction())) {
                return;
            }
            TRANSACTIONS.delete(keys, each.transaction());
        }
    }

    /// Returns whether all are deleted. What a part refers to is deleted after it, so what is left of a
    /// large transaction can still be read.
    private boolean deleteParts(String id) {
        deleteSome(NUMBERS.where(id));
        for (Row<BranchId, BranchSpec> spec;
                mayDelete() && (spec = SPECS.where(id).first(keys)) != null; ) {
            List<String> locks = spec.value().locks();
            locks.stream().filter(lock -> id.equals(LOCKS.get(keys, lock))).forEach(lock -> LOCKS.delete(keys, lock));
            SPECS.delete(keys, spec.key());
            // Reading a lock that another transaction has now takes as long as deleting it.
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
