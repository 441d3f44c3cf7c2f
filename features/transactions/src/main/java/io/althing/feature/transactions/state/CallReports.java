package io.althing.feature.transactions.state;

import static io.althing.feature.transactions.state.TransactionTables.RESULTS;

import io.althing.feature.transactions.state.BranchEntry.Stage;
import io.althing.feature.transactions.state.model.BranchState;
import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.feature.transactions.state.model.TryState;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import io.althing.store.module.Workspace;
import org.jspecify.annotations.Nullable;

/// Applies the outcomes of calls to the transaction log, and executes the operator's commands to
/// retry or resolve a call.
record CallReports(Workspace keys, TransactionLog log, BranchScheduler scheduler) {
    /// The maximum number of calls that one retry command makes due.
    private static final int RETRIES_MAX = 100;

    /// Applies the outcome of a call. A report that no longer matches the state is ignored. That
    /// happens if both the old and the new leader have made the call, or if a decision came in
    /// between.
    void report(TransactionOperation.ReportCall report) {
        var transaction = log.find(report.transaction());
        if (transaction == null) {
            return;
        }
        if (report.direction() == DueCall.Direction.CHECK) {
            if (transaction.checkMillis != 0 && report.attempt() == transaction.checks + 1) {
                reportCheck(transaction, report.outcome());
            }
            return;
        }
        var branch = log.reader.branch(transaction, report.branch());
        var stage = report.direction() == DueCall.Direction.FORWARD ? Stage.FORWARD : Stage.BACKWARD;
        if (branch != null
                && branch.stage == stage
                && isDue(transaction, branch)
                && report.attempt() == branch.failures + 1) {
            report(transaction, branch, report.outcome());
        }
    }

    /// Returns whether a branch has a pending call in the transaction's current direction. A
    /// forward call keeps its due time for a moment after a rollback has begun, but is no longer
    /// made.
    private static boolean isDue(TransactionEntry transaction, BranchEntry branch) {
        return branch.dueMillis != 0 && branch.isBackward() == (transaction.state == TransactionState.ROLLING_BACK);
    }

    private void reportCheck(TransactionEntry transaction, CallOutcome outcome) {
        switch (outcome.kind()) {
            case SUCCEEDED -> scheduler.decide(transaction, true, "the sender has committed");
            case REFUSED -> scheduler.decide(transaction, false, reason("the sender has rolled back", outcome));
            case FAILED -> {
                transaction.checks++;
                transaction.checkMillis =
                        log.timeAfter(transaction.stored().retry().delayMillis(transaction.checks));
                transaction.reason = outcome.answer();
                log.save(transaction);
            }
        }
    }

    private static String reason(String reason, CallOutcome outcome) {
        return outcome.answer().isEmpty() ? reason : reason + ": " + outcome.answer();
    }

    private void report(TransactionEntry transaction, BranchEntry branch, CallOutcome outcome) {
        branch.answer = outcome.answer();
        boolean isStep = transaction.isSaga() && branch.stage == Stage.FORWARD;
        if (outcome.kind() == CallOutcome.Kind.SUCCEEDED) {
            succeed(transaction, branch, isStep ? outcome.result() : Bytes.EMPTY);
            return;
        }
        if (isStep && outcome.kind() == CallOutcome.Kind.REFUSED) {
            // Only a refusal of the first attempt is conclusive. An earlier attempt without an answer may have
            // taken effect.
            branch.tried = branch.failures == 0 ? TryState.FAILED : TryState.UNKNOWN;
            branch.state = BranchState.REFUSED;
            branch.dueMillis = 0;
            log.save(transaction, branch);
            scheduler.decide(transaction, false, reason("step " + branch.name + " was refused", outcome));
            return;
        }
        branch.failures++;
        var retry = transaction.stored().retry();
        branch.dueMillis = log.timeAfter(retry.delayMillis(branch.failures));
        log.save(transaction, branch);
        if (isStep && retry.forwardAttempts() != 0 && branch.failures >= retry.forwardAttempts()) {
            String failure = "step " + branch.name + " has failed " + branch.failures + " times";
            scheduler.decide(transaction, false, reason(failure, outcome));
        } else {
            log.save(transaction);
        }
    }

    private void succeed(TransactionEntry transaction, BranchEntry branch, Bytes result) {
        if (!result.isEmpty()) {
            RESULTS.put(keys, transaction.branchId(branch.number), result);
        }
        if (transaction.isSaga() && branch.stage == Stage.FORWARD) {
            branch.tried = TryState.DONE;
        }
        scheduler.finish(transaction, branch, branch.stage == Stage.FORWARD ? BranchState.DONE : BranchState.UNDONE);
        scheduler.proceed(transaction);
    }

    /// Makes the pending call of a branch due now.
    ///
    /// @param name the name of the branch; empty for all calls of the transaction
    void retryNow(TransactionEntry transaction, String name) {
        if (!name.isEmpty()) {
            var branch = log.branch(transaction, name);
            requireDue(transaction, branch);
            retryNow(transaction, branch);
            return;
        }
        if (transaction.state.isOver()) {
            throw TransactionRefusal.OVER.of(transaction.id());
        }
        if (transaction.checkMillis != 0) {
            transaction.checkMillis = log.atOnce();
            log.save(transaction);
        }
        int retries = 0;
        for (int number = 1; number <= transaction.branches && retries < RETRIES_MAX; number++) {
            var branch = log.reader.branch(transaction, number);
            if (isDue(transaction, branch) && branch.dueMillis > log.nowMillis()) {
                retryNow(transaction, branch);
                retries++;
            }
        }
    }

    private void retryNow(TransactionEntry transaction, BranchEntry branch) {
        if (branch.dueMillis > log.atOnce()) {
            branch.dueMillis = log.atOnce();
            log.save(transaction, branch);
        }
    }

    private static void requireDue(TransactionEntry transaction, BranchEntry branch) {
        if (!isDue(transaction, branch)) {
            boolean isOver = transaction.state.isOver()
                    || transaction.state == TransactionState.COMMITTING && branch.stage == Stage.FORWARD_OVER
                    || branch.stage == Stage.BACKWARD_OVER;
            throw (isOver ? TransactionRefusal.OVER : TransactionRefusal.NOT_DUE).of(branch.name);
        }
    }

    /// @param isUndo see [TransactionOperation.Resolve]
    void resolve(
            TransactionEntry transaction, BranchEntry branch, String user, String reason, @Nullable Boolean isUndo) {
        boolean wasResolved = branch.state == BranchState.RESOLVED;
        if (wasResolved && (!isDue(transaction, branch) || Boolean.FALSE.equals(isUndo))) {
            return;
        }
        requireDue(transaction, branch);
        if (isUndo == null && wasResolved && keys.featureLevel() >= FeatureLevel.THIRD) {
            // This may be a repetition of the request that has finished the step.
            throw TransactionRefusal.UNDO_PENDING.of(branch.name);
        }
        if (isUndo != null && isUndo != branch.isBackward()) {
            throw (isUndo ? TransactionRefusal.NOT_ROLLING_BACK : TransactionRefusal.UNDO_PENDING).of(branch.name);
        }
        branch.answer = "finished by hand" + (user.isEmpty() ? "" : " by " + user) + ": " + reason;
        scheduler.finish(transaction, branch, BranchState.RESOLVED);
        scheduler.proceed(transaction);
    }
}
