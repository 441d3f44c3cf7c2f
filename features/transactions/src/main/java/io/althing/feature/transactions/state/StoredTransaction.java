package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.model.Transaction;

/// The row of a transaction. [TransactionEntry] describes the other fields.
///
/// @param timerMillis when [TransactionOperation.RunDue] has something to do; 0 for never
/// @param begunBranches how many branches the request that began it had
/// @param isBegunSubmitted whether that request also decided to commit
record StoredTransaction(Transaction transaction, int called, int open, int next, long checkMillis, long timerMillis, int begunBranches, boolean isBegunSubmitted) {
    boolean isCheckStuck() {
        return checkMillis != 0 && transaction.checks() >= transaction.retry().stuckAfter();
    }
}
