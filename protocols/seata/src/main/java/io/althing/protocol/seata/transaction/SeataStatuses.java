package io.althing.protocol.seata.transaction;

import io.althing.feature.transactions.state.model.Branch;
import io.althing.feature.transactions.state.model.Transaction;
import java.util.List;
import org.apache.seata.core.model.GlobalStatus;

/// Translates states of transactions.
final class SeataStatuses {
    private SeataStatuses() {}

    static GlobalStatus of(Transaction transaction, List<Branch> branches) {
        boolean hasFailures = branches.stream().anyMatch(branch -> branch.failures() > 0);
        return switch (transaction.state()) {
            case ACTIVE -> GlobalStatus.Begin;
            case COMMITTING -> hasFailures ? GlobalStatus.CommitRetrying : GlobalStatus.Committing;
            case ROLLING_BACK -> hasFailures ? GlobalStatus.RollbackRetrying : GlobalStatus.Rollbacking;
            case COMMITTED -> GlobalStatus.Committed;
            case ROLLED_BACK -> GlobalStatus.Rollbacked;
        };
    }
}
