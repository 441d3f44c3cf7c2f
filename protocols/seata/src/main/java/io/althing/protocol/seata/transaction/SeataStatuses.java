package io.althing.protocol.seata.transaction;

import io.althing.feature.transactions.state.model.Transaction;
import org.apache.seata.core.model.GlobalStatus;

/// Translates states of transactions.
final class SeataStatuses {
    private SeataStatuses() {}

    /// @param failures of the branch with the most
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
