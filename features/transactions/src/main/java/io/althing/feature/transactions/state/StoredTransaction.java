package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.model.Transaction;

/// The stored row of a transaction. [TransactionEntry] describes the fields that are not described
/// here.
///
/// @param timerMillis the time at which [TransactionOperation.RunDue] must process this
///     transaction; 0 for never
/// @param begunBranches how many branches the request that began it had
/// @param isBegunSubmitted whether that request also decided to commit
record StoredTransaction(
        Transaction transaction,
        int called,
        int open,
        int next,
        long checkMillis,
        long timerMillis,
        int begunBranches,
        boolean isBegunSubmitted) {
    boolean isCheckStuck() {
        return checkMillis != 0 && transaction.checks() >= transaction.retry().stuckAfter();
    }
}
