package io.althing.client.transaction;

import io.althing.api.v1.DecideTransactionRequest;
import io.althing.api.v1.GetTransactionRequest;
import io.althing.api.v1.ListTransactionsRequest;
import io.althing.api.v1.ResolveBranchRequest;
import io.althing.api.v1.RetryBranchRequest;
import io.althing.api.v1.TransactionState;
import io.althing.api.v1.TransactionsGrpc;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Shows the transactions of the cluster, and finishes those that are stuck, for operators and
/// their tools. Programs use [Transactions].
public final class TransactionAdmin {
    private final Rpc rpc;

    public TransactionAdmin(Rpc rpc) {
        this.rpc = rpc;
    }

    /// One page of the list of transactions.
    ///
    /// @param next the token of the next page; empty on the last page
    public record Page(List<TransactionSummary> transactions, String next) {
        public Page {
            transactions = List.copyOf(transactions);
        }
    }

    /// Returns one page of the transactions, ordered by id.
    ///
    /// @param state the state to select; null for all states
    /// @param isStuck true to list only transactions with a branch whose calls keep failing
    /// @param page [Page#next()] of the previous page; empty for the first page
    /// @param limit the maximum number of transactions, at most 1,000
    public Answer<Page> list(TransactionSummary.@Nullable State state, boolean isStuck, String page, int limit) {
        ListTransactionsRequest.Builder request = ListTransactionsRequest.newBuilder()
                .setOnlyStuck(isStuck)
                .setPage(page)
                .setLimit(limit);
        if (state != null) {
            request.setState(TransactionState.valueOf(state.name()));
        }
        return rpc.read(
                TransactionsGrpc.getListMethod(),
                request.build(),
                found -> new Page(
                        found.getTransactionsList().stream()
                                .map(TransactionSummary::of)
                                .toList(),
                        found.getNextPage()));
    }

    /// Describes a transaction. The input and the result of this branch are included even if those of
    /// all branches together are too large.
    public Answer<TransactionDescription> describe(String id, String branch) {
        var request = GetTransactionRequest.newBuilder().setId(id).setBranch(branch);
        return rpc.read(TransactionsGrpc.getGetMethod(), request.build(), TransactionDescription::of);
    }

    /// Retries the pending call of a branch now, without waiting for its retry delay.
    ///
    /// @param branch the branch's name; empty for all branches
    /// @return the revision of the change
    public Answer<Long> retry(String id, String branch) {
        RetryBranchRequest request =
                RetryBranchRequest.newBuilder().setId(id).setBranch(branch).build();
        return rpc.idempotent(TransactionsGrpc.getRetryMethod(), request, changed -> changed.getRevision());
    }

    /// Marks a branch as finished, so that the cluster stops calling it. First do the branch's work
    /// at the participant by hand. This finishes whichever call is pending, so for a saga, which can
    /// begin to roll back at any moment, prefer [#resolve(String, String, boolean, String)].
    ///
    /// @param reason an explanation for the audit log; required
    /// @return the revision of the change
    public Answer<Long> resolve(String id, String branch, String reason) {
        ResolveBranchRequest request = ResolveBranchRequest.newBuilder()
                .setId(id)
                .setBranch(branch)
                .setReason(reason)
                .build();
        return rpc.idempotent(TransactionsGrpc.getResolveMethod(), request, changed -> changed.getRevision());
    }

    /// Marks the work of a branch as done or as undone by hand. If the branch waits for the
    /// opposite, this fails with [io.althing.client.error.RefusedException]. The cluster checks that
    /// from feature level 3 on.
    ///
    /// @param isUndo true if you have undone the work; false if you have done it
    /// @param reason an explanation for the audit log; required
    /// @return the revision of the change
    public Answer<Long> resolve(String id, String branch, boolean isUndo, String reason) {
        ResolveBranchRequest request = ResolveBranchRequest.newBuilder()
                .setId(id)
                .setBranch(branch)
                .setUndo(isUndo)
                .setReason(reason)
                .build();
        return rpc.idempotent(TransactionsGrpc.getResolveMethod(), request, changed -> changed.getRevision());
    }

    /// Commits or rolls back a transaction on behalf of its application. Fails with
    /// [io.althing.client.error.RefusedException] if the opposite decision was already made. The
    /// one exception is a saga, which can still be rolled back while it is committing.
    ///
    /// @param isCommit true to commit; false to roll back
    /// @param reason an explanation for the audit log
    /// @return the revision of the change
    public Answer<Long> decide(String id, boolean isCommit, String reason) {
        DecideTransactionRequest request = DecideTransactionRequest.newBuilder()
                .setId(id)
                .setCommit(isCommit)
                .setReason(reason)
                .setByHand(true)
                .build();
        return rpc.idempotent(TransactionsGrpc.getDecideMethod(), request, changed -> changed.getRevision());
    }
}
