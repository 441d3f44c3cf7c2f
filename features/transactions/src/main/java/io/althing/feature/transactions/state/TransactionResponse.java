package io.althing.feature.transactions.state;

import io.althing.store.command.ModuleResponse;

/// The result of a [TransactionRequest].
public sealed interface TransactionResponse extends ModuleResponse {
    /// All operations took effect, now or before.
    record Done(long revision) implements TransactionResponse {}

    /// Nothing took effect.
    ///
    /// @param operation the position of the operation that failed
    /// @param name of the transaction, branch or lock that is the reason
    record Refused(Reason reason, int operation, String name) implements TransactionResponse {
        @Override
        public boolean isRefusal() {
            return true;
        }
    }

    enum Reason {
        /// It does not exist, or was deleted some time after its end.
        NO_SUCH_TRANSACTION,
        NO_SUCH_BRANCH,
        /// There is another transaction or branch of this name.
        EXISTS,
        /// The decision has been made, or the opposite one.
        DECIDED,
        /// The branch needs no call any more.
        OVER,
        /// No call of the branch is due yet: the transaction is not decided, or other branches come first.
        NOT_DUE,
        /// `after` names a branch that was not added before.
        WRONG_ORDER,
        /// Another transaction has a row lock.
        LOCKED,
        /// Another transaction has a row lock, and is being rolled back: to wait for it is in vain.
        LOCKED_BY_ROLLBACK,
        /// Answers of the barrier.
        ALREADY_DONE,
        NOTHING_TO_UNDO,
        TOO_LATE,
        /// A transaction has at most [TransactionsModule#BRANCHES_MAX] branches, a request at most
        /// [TransactionRequest#OPERATIONS_MAX] operations and as many branches, and a step at most
        /// [io.althing.feature.transactions.state.model.BranchSpec#LINKS_MAX] steps directly after it.
        TOO_MANY,
        /// A commit needs the outcome of `try` of a branch, and it was not reported.
        TRY_UNKNOWN,
        /// Answer of the barrier: there is nothing to confirm.
        NOT_TRIED,
        /// Transactions of this kind do not have what the name says.
        WRONG_KIND
    }
}
