package io.althing.protocol.seata.transaction;

import io.althing.feature.transactions.state.model.Transaction;
import org.apache.seata.core.model.GlobalStatus;

/// Translates the state of a transaction into Seata's `GlobalStatus`.
final class SeataStatuses {
    private SeataStatuses() {}

    /// Returns the status that Seata's clients see for the transaction.
    ///
    /// @param failures the highest number of failed calls of any branch of the transaction
    static GlobalStatus of(Transaction transaction, int failures) {
        boolean hasFailures = failures > 0;
        return switch (transaction.state()) {
            case ACTIVE -> GlobalStatus.Begin;
            case COMMITTING -> hasFailures ? GlobalStatus.CommitRetrying : GlobalStatus.Committing;
            case ROLLING_BACK -> hasFailures ? GlobalStatus.RollbackRetrying : GlobalStatus.Rollbacking;
            case COMMITTED -> GlobalStatus.Committed;
            case ROLLED_BACK -> GlobalStatus.Rollbacked;
        };
    }
}
