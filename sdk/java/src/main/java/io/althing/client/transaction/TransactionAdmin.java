package io.althing.client.transaction;

import io.althing.api.v1.DecideTransactionRequest;
import io.althing.api.v1.ListTransactionsRequest;
import io.althing.api.v1.ResolveBranchRequest;
import io.althing.api.v1.RetryBranchRequest;
import io.althing.api.v1.TransactionState;
import io.althing.api.v1.TransactionsGrpc;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.RetryMode;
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

    /// A part of a list.
    ///
    /// @param next continues the list; empty at its end
    public record Page(List<TransactionSummary> transactions, String next) {
        public Page {
            transactions = List.copyOf(transactions);
        }
    }

    /// Lists transactions in the order of their ids.
    ///
    /// @param state null for all
    /// @param isStuck only those with a branch whose calls keep failing
    /// @param page `next` of the last page; empty to begin
    /// @param limit at most 1,000
    public Answer<Page> list(TransactionSummary.@Nullable State state, boolean isStuck, String page, int limit) {
        ListTransactionsRequest.Builder request = ListTransactionsRequest.newBuilder()
                .setOnlyStuck(isStuck)
                .setPage(page)
                .setLimit(limit);
        if (state != null) {
            request.setState(TransactionState.valueOf(state.name()));
        }
        return rpc.ask(
                TransactionsGrpc.getListMethod(),
                request.build(),
                RetryMode.READ,
                found -> new Page(
                        found.getTransactionsList().stream()
                                .map(TransactionSummary::of)
                                .toList(),
                        found.getNextPage()));
    }

    /// Makes the next call of a branch at once.
    ///
    /// @param branch empty for all
    /// @return the revision
    public Answer<Long> retry(String id, String branch) {
        RetryBranchRequest request =
                RetryBranchRequest.newBuilder().setId(id).setBranch(branch).build();
        return rpc.ask(
                TransactionsGrpc.getRetryMethod(), request, RetryMode.DEDUPLICATED, changed -> changed.getRevision());
    }

    /// Takes a branch as finished. Do its work at the participant by hand first: no call will be
    /// made.
    ///
    /// @param reason for the audit log; required
    /// @return the revision
    public Answer<Long> resolve(String id, String branch, String reason) {
        ResolveBranchRequest request = ResolveBranchRequest.newBuilder()
                .setId(id)
                .setBranch(branch)
                .setReason(reason)
                .build();
        return rpc.ask(
                TransactionsGrpc.getResolveMethod(), request, RetryMode.DEDUPLICATED, changed -> changed.getRevision());
    }

    /// Decides in place of the application. Fails with [io.althing.client.error.RefusedException]
    /// if it was decided otherwise; only a saga can be rolled back after the decision to commit.
    ///
    /// @param isCommit otherwise the transaction is rolled back
    /// @param reason for the audit log
    /// @return the revision
    public Answer<Long> decide(String id, boolean isCommit, String reason) {
        DecideTransactionRequest request = DecideTransactionRequest.newBuilder()
                .setId(id)
                .setCommit(isCommit)
                .setReason(reason)
                .setByHand(true)
                .build();
        return rpc.ask(
                TransactionsGrpc.getDecideMethod(), request, RetryMode.DEDUPLICATED, changed -> changed.getRevision());
    }
}
