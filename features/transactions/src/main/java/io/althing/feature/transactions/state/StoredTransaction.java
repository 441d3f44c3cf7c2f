package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.model.Transaction;
import io.althing.platform.encoding.Since;
import java.util.List;

/// The stored row of a transaction. [TransactionEntry] describes the fields that are not described
/// here.
///
/// @param timerMillis the time at which [TransactionOperation.RunDue] must process this
///     transaction; 0 for never
/// @param begunBranches how many branches the request that began it had
/// @param isBegunSubmitted whether that request also decided to commit
/// @param firstBranches the first [#BRANCHES_MAX] branches; none once the deletion has begun
/// @param team the team whose share pays for the calls; empty for none
record StoredTransaction(
        Transaction transaction,
        int called,
        int open,
        int next,
        long checkMillis,
        long timerMillis,
        int begunBranches,
        boolean isBegunSubmitted,
        List<StoredBranch> firstBranches,
        @Since(2) String team) {
    /// How many branches the row holds. Most transactions have no more, and so are a single row,
    /// which is several times cheaper to write and to delete than a few rows for each branch.
    static final int BRANCHES_MAX = 4;

    boolean isCheckStuck() {
        return checkMillis != 0 && transaction.checks() >= transaction.retry().stuckAfter();
    }
}
