package io.althing.feature.transactions.state;

import io.althing.store.cluster.AuditAction;
import org.jspecify.annotations.Nullable;

/// Descriptions of what operators do, for the audit log.
final class TransactionAudit {
    private TransactionAudit() {}

    /// Describes the first operation that counts; returns null if there is none.
    static @Nullable AuditAction of(TransactionRequest request, boolean isByHand) {
        for (TransactionOperation operation : request.operations()) {
            var action = of(operation, isByHand);
            if (action != null) {
                return action;
            }
        }
        return null;
    }

    private static @Nullable AuditAction of(TransactionOperation operation, boolean isByHand) {
        return switch (operation) {
            case TransactionOperation.RetryNow(var id, var branch) ->
                new AuditAction("transaction.retry", subject(id, branch), "");
            case TransactionOperation.Resolve(var id, var branch, var reason) ->
                new AuditAction("transaction.resolve", subject(id, branch), reason);
            case TransactionOperation.Decide(var id, var isCommit, var reason) ->
                isByHand ? new AuditAction(isCommit ? "transaction.commit" : "transaction.rollback", id, reason) : null;
            case TransactionOperation.Begin _,
                    TransactionOperation.AddBranch _,
                    TransactionOperation.ReportTry _,
                    TransactionOperation.ReplaceInput _,
                    TransactionOperation.ReportSaga _,
                    TransactionOperation.ReportCall _,
                    TransactionOperation.RunDue _,
                    TransactionOperation.EnterBarrier _ -> null;
        };
    }

    private static String subject(String id, String branch) {
        return branch.isEmpty() ? id : id + "/" + branch;
    }
}
