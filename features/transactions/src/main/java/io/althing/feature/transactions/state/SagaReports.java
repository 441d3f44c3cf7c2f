package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.BranchEntry.Stage;
import io.althing.feature.transactions.state.model.BranchState;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.feature.transactions.state.model.TryState;

/// Tracks a saga that Seata's engine runs inside the application. The engine knows which steps have
/// taken effect, so it chooses the direction. The log only makes sure that the saga ends.
///
/// The saga's single branch has [TryState#UNKNOWN] until the engine's first report. A rollback in
/// that state was caused by the timeout, and the engine may still answer it by going forward.
record SagaReports(TransactionLog log, BranchScheduler scheduler) {

    void report(TransactionEntry transaction, TransactionState state, String reason) {
        if (!transaction.isSeataSaga()) {
            throw TransactionRefusal.WRONG_KIND.of("the report of a saga");
        }
        if (transaction.state.isOver()) {
            correctEnd(transaction, state, reason);
            return;
        }
        var branch = log.reader.branch(transaction, 1);
        boolean isRollbackFinal =
                transaction.state == TransactionState.ROLLING_BACK && branch.tried != TryState.UNKNOWN;
        if (isRollbackFinal && state == TransactionState.COMMITTING) {
            return;
        }
        branch.tried = TryState.DONE;
        // The engine also reports during each call that fails. Such a repeated report must not reset the retry
        // delays.
        if (state != transaction.state) {
            turn(transaction, branch, state == TransactionState.COMMITTING || state == TransactionState.COMMITTED);
            transaction.reason = reason;
        }
        if (state.isOver()) {
            scheduler.finish(transaction, branch, branchState(state));
        } else {
            log.save(transaction, branch);
        }
        scheduler.proceed(transaction);
    }

    /// Switches the saga to a direction. The first call is delayed, because applications often
    /// continue or compensate a failed saga themselves.
    private void turn(TransactionEntry transaction, BranchEntry branch, boolean isForward) {
        transaction.state = isForward ? TransactionState.COMMITTING : TransactionState.ROLLING_BACK;
        transaction.open = 1;
        transaction.next = 0;
        branch.stage = isForward ? Stage.FORWARD : Stage.BACKWARD;
        branch.failures = 0;
        branch.dueMillis = log.timeAfter(transaction.stored().retry().firstDelayMillis());
    }

    /// Corrects the final state of a finished saga, because an application can still continue or
    /// compensate it. Calls are never restarted: after a late report, they would repeat steps that
    /// were already compensated.
    private void correctEnd(TransactionEntry transaction, TransactionState state, String reason) {
        if (!state.isOver() || state == transaction.state) {
            return;
        }
        transaction.state = state;
        transaction.reason = reason;
        // The branch is missing if the deletion of the transaction has begun.
        if (log.reader.hasBranch(transaction, 1)) {
            var branch = log.reader.branch(transaction, 1);
            branch.state = branchState(state);
            log.save(transaction, branch);
        }
        log.save(transaction);
    }

    private static BranchState branchState(TransactionState end) {
        return end == TransactionState.COMMITTED ? BranchState.DONE : BranchState.UNDONE;
    }
}
