package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.BranchEntry.Stage;
import io.althing.feature.transactions.state.model.BranchState;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.feature.transactions.state.model.TryState;

/// Decides which calls of a transaction become due next.
///
/// - The steps of a saga run in the order that their `after` lists define, and are undone in
///   reverse order.
/// - The branches of [io.althing.feature.transactions.state.model.TransactionKind#AT] are committed
///   in any order. They are undone one by one, last first, because two of them may have changed the
///   same row.
/// - The branches of all other kinds are called at once.
final class BranchScheduler {
    /// The maximum number of branches that one log entry examines. [TransactionOperation.RunDue]
    /// continues with the rest.
    static final int VISITS_MAX = 200;

    private final TransactionLog log;
    private int visits;

    BranchScheduler(TransactionLog log) {
        this.log = log;
    }

    boolean hasVisitsLeft() {
        return visits < VISITS_MAX;
    }

    /// Records the decision, makes the first calls due, and saves the transaction.
    void decide(TransactionEntry transaction, boolean isCommit, String reason) {
        transaction.state = isCommit ? TransactionState.COMMITTING : TransactionState.ROLLING_BACK;
        transaction.reason = reason;
        transaction.checkMillis = 0;
        transaction.open = transaction.isSaga() && !isCommit ? transaction.called : transaction.branches;
        transaction.next = isCommit ? Math.min(1, transaction.branches) : transaction.branches;
        proceed(transaction);
    }

    /// Examines the branches that have not been examined since the decision, ends the transaction
    /// if no branch is open, and saves it.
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

    /// Makes the call of a branch due, if the branches that it waits for are finished.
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

    /// Returns whether a branch is a saga step that never started before the rollback, so that
    /// there is nothing to undo.
    private static boolean isNeverCalled(TransactionEntry transaction, BranchEntry branch) {
        return transaction.isSaga() && branch.stage == Stage.IDLE;
    }

    /// Marks a branch as finished in the current direction, and makes the calls due that were
    /// waiting for it. The caller must call [#proceed] afterwards.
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
