package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.BranchEntry.Stage;
import io.althing.feature.transactions.state.model.BranchState;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.feature.transactions.state.model.TryState;

/// Decides which calls are due next. The steps of a saga follow each other as their `after` says, and
/// are undone in reverse order. Branches of
/// [io.althing.feature.transactions.state.model.TransactionKind#AT] are
/// committed in any order, and undone one by one, the last one first: two of them may have changed the
/// same row. Others are all called at once.
final class BranchScheduler {
    /// How many branches one log entry looks at. [TransactionOperation.RunDue] continues with the rest.
    static final int VISITS_MAX = 200;

    private final TransactionLog log;
    private int visits;

    BranchScheduler(TransactionLog log) {
        this.log = log;
    }

    boolean hasVisitsLeft() {
        return visits < VISITS_MAX;
    }

    /// Makes the decision, and saves the transaction.
    void decide(TransactionEntry transaction, boolean isCommit, String reason) {
        transaction.state = isCommit ? TransactionState.COMMITTING : TransactionState.ROLLING_BACK;
        transaction.reason = reason;
        transaction.checkMillis = 0;
        transaction.open = transaction.isSaga() && !isCommit ? transaction.called : transaction.branches;
        transaction.next = isCommit ? Math.min(1, transaction.branches) : transaction.branches;
        proceed(transaction);
    }

    /// Looks at the branches that were not looked at since the decision, and saves the transaction.
    void proceed(TransactionEntry transaction) {
        boolean isForward = transaction.state == TransactionState.COMMITTING;
        while (transaction.next != 0 && transaction.open > 0 && hasVisitsLeft()) {
            int number = transaction.next;
            transaction.next = !isForward ? number - 1 : number < transaction.branches ? number + 1 : 0;
            visit(transaction, number);
        }
        if (transaction.open == 0) {
            transaction.state = isForward ? TransactionState.COMMITTED : TransactionState.ROLLED_BACK;
            transaction.endedMillis = Math.max(1, log.calendarMillis());
            transaction.next = 0;
        }
        log.save(transaction);
    }

    /// Makes the call of a branch due if it is its turn.
    private void visit(TransactionEntry transaction, int number) {
        visits++;
        var branch = log.reader.branch(transaction, number);
        if (transaction.state == TransactionState.COMMITTING) {
            if (isForwardTurn(transaction, branch)) {
                transaction.called++;
                branch.stage = Stage.FORWARD;
                boolean isCalled = !branch.forwardTo.isEmpty() && branch.tried != TryState.FAILED;
                call(transaction, branch, isCalled);
            }
        } else if (isBackwardTurn(transaction, branch)) {
            branch.stage = Stage.BACKWARD;
            call(transaction, branch, !branch.backwardTo.isEmpty());
        }
    }

    private void call(TransactionEntry transaction, BranchEntry branch, boolean isCalled) {
        branch.failures = 0;
        if (isCalled) {
            branch.dueMillis = log.atOnce();
            log.save(transaction, branch);
        } else {
            finish(transaction, branch, branch.state == BranchState.PENDING ? BranchState.SKIPPED : branch.state);
        }
    }

    private boolean isForwardTurn(TransactionEntry transaction, BranchEntry branch) {
        return branch.stage == Stage.IDLE
                && (!transaction.isSaga()
                        || branch.before.stream()
                                .allMatch(each -> log.reader.branch(transaction, each).stage == Stage.FORWARD_OVER));
    }

    private boolean isBackwardTurn(TransactionEntry transaction, BranchEntry branch) {
        return !branch.isBackward()
                && !isNeverCalled(transaction, branch)
                && branch.after.stream()
                        .map(each -> log.reader.branch(transaction, each))
                        .allMatch(each -> each.stage == Stage.BACKWARD_OVER || isNeverCalled(transaction, each));
    }

    /// Whether the step of a saga was not its turn before the rollback, so there is nothing to undo.
    private static boolean isNeverCalled(TransactionEntry transaction, BranchEntry branch) {
        return transaction.isSaga() && branch.stage == Stage.IDLE;
    }

    /// Notes that no call of the current direction is left, and makes the calls due that waited for
    /// this. Call [#proceed] afterwards.
    void finish(TransactionEntry transaction, BranchEntry branch, BranchState state) {
        boolean isForward = transaction.state == TransactionState.COMMITTING;
        branch.state = state;
        branch.stage = isForward ? Stage.FORWARD_OVER : Stage.BACKWARD_OVER;
        branch.failures = 0;
        branch.dueMillis = 0;
        log.save(transaction, branch);
        transaction.open--;
        for (int linked : isForward ? branch.after : branch.before) {
            if (hasVisitsLeft()) {
                visit(transaction, linked);
            } else {
                visitLater(transaction, linked, isForward);
            }
        }
    }

    private static void visitLater(TransactionEntry transaction, int number, boolean isForward) {
        if (transaction.next == 0) {
            transaction.next = number;
        } else {
            transaction.next = isForward ? Math.min(transaction.next, number) : Math.max(transaction.next, number);
        }
    }
}
