package io.althing.protocol.seata.transaction;

import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.TransactionRefusal;
import io.althing.feature.transactions.state.model.RetryPolicy;
import io.althing.feature.transactions.state.model.Transaction;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.platform.ProtocolContext;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.seata.core.exception.TransactionExceptionCode;
import org.apache.seata.core.model.GlobalStatus;
import org.apache.seata.core.protocol.ResultCode;
import org.apache.seata.core.protocol.transaction.AbstractGlobalEndRequest;
import org.apache.seata.core.protocol.transaction.AbstractGlobalEndResponse;
import org.apache.seata.core.protocol.transaction.GlobalBeginRequest;
import org.apache.seata.core.protocol.transaction.GlobalBeginResponse;
import org.apache.seata.core.protocol.transaction.GlobalCommitResponse;
import org.apache.seata.core.protocol.transaction.GlobalReportRequest;
import org.apache.seata.core.protocol.transaction.GlobalReportResponse;
import org.apache.seata.core.protocol.transaction.GlobalRollbackResponse;
import org.apache.seata.core.protocol.transaction.GlobalStatusResponse;

/// Begins and decides transactions. Any thread.
final class GlobalRequests {
    /// A participant that was restarted should not wait for a minute, as its rows are locked.
    private static final RetryPolicy RETRY = new RetryPolicy(500, 10_000, 10, 0);

    /// Clients give up after 30 s, and then send the decision again.
    private static final long DECIDE_SECONDS_MAX = 25;

    private final ProtocolContext context;
    private final ClientTransactions log;
    private final SecondPhase secondPhase;

    GlobalRequests(ProtocolContext context, ClientTransactions log) {
        this.context = context;
        this.log = log;
        this.secondPhase = new SecondPhase(context, log.access());
    }

    /// The id begins with the address of this member: clients prefer it for the other requests of
    /// the transaction, and use another member if it fails.
    CompletableFuture<GlobalBeginResponse> begin(Client client, GlobalBeginRequest request) {
        String xid = client.memberAddress() + ":" + context.member().randomId();
        return log.write(client, () -> begin(client, xid, request)).handle((_, failure) -> {
            var response = new GlobalBeginResponse();
            if (failure != null) {
                return Failures.response(response, failure, TransactionExceptionCode.BeginFailed);
            }
            response.setResultCode(ResultCode.Success);
            response.setXid(xid);
            return response;
        });
    }

    private static TransactionOperation begin(Client client, String xid, GlobalBeginRequest request) {
        int timeoutMillis = Math.max(1, request.getTimeout());
        String name = request.getTransactionName();
        if (name != null && SagaTranslation.isSaga(name)) {
            return SagaTranslation.begin(client, xid, name, timeoutMillis);
        }
        return new TransactionOperation.Begin(
                xid, TransactionKind.AT, client.application(), timeoutMillis, RETRY, null, List.of(), false);
    }

    /// Responds once all participants have committed, or some time later; for AT at once, as its
    /// changes are visible already.
    CompletableFuture<GlobalCommitResponse> commit(Client client, AbstractGlobalEndRequest request) {
        return decide(client, request.getXid(), true)
                .thenCompose(_ -> secondPhase.await(request.getXid()))
                .handle((status, failure) -> {
                    var response = new GlobalCommitResponse();
                    if (failure != null) {
                        return undecided(response, failure);
                    }
                    // Clients take some states of a rollback for a success.
                    boolean isRolledBack = status == GlobalStatus.Rollbacked;
                    boolean isRollingBack =
                            status == GlobalStatus.Rollbacking || status == GlobalStatus.RollbackRetrying;
                    return ended(
                            response,
                            isRolledBack
                                    ? GlobalStatus.TimeoutRollbacked
                                    : isRollingBack ? GlobalStatus.TimeoutRollbacking : status);
                });
    }

    CompletableFuture<GlobalRollbackResponse> rollback(Client client, AbstractGlobalEndRequest request) {
        return decide(client, request.getXid(), false)
                .thenCompose(_ -> secondPhase.await(request.getXid()))
                .handle((status, failure) -> {
                    var response = new GlobalRollbackResponse();
                    return failure == null ? ended(response, status) : undecided(response, failure);
                });
    }

    /// Notes how a saga has ended, or in which direction it has to go on. A saga that runs within
    /// another transaction does not decide that one.
    CompletableFuture<GlobalReportResponse> report(Client client, GlobalReportRequest request) {
        var response = new GlobalReportResponse();
        return write(client, () -> SagaTranslation.report(request.getXid(), request.getGlobalStatus()), deadlineNanos())
                .exceptionallyCompose(failure -> unless(TransactionRefusal.WRONG_KIND, failure))
                .thenCompose(_ -> status(client, request))
                .handle((status, failure) ->
                        failure == null ? ended(response, status.getGlobalStatus()) : undecided(response, failure));
    }

    private static CompletableFuture<Long> unless(TransactionRefusal reason, Throwable failure) {
        return Failures.is(reason, failure)
                ? CompletableFuture.completedFuture(0L)
                : CompletableFuture.failedFuture(failure);
    }

    private static long deadlineNanos() {
        return System.nanoTime() + TimeUnit.SECONDS.toNanos(DECIDE_SECONDS_MAX);
    }

    /// Completes once there is a decision, this one or an earlier one.
    private CompletableFuture<Long> decide(Client client, String xid, boolean isCommit) {
        String reason = isCommit ? "" : "the application rolled it back";
        return write(client, () -> new TransactionOperation.Decide(xid, isCommit, reason), deadlineNanos())
                .exceptionallyCompose(failure -> unless(TransactionRefusal.DECIDED, failure));
    }

    /// Clients take every response for a success, so there is none while the cluster has no leader.
    private CompletableFuture<Long> write(Client client, Supplier<TransactionOperation> operation, long deadlineNanos) {
        return log.retries().until(deadlineNanos, Failures::isTemporary, () -> log.write(client, operation));
    }

    private static <R extends AbstractGlobalEndResponse> R ended(R response, GlobalStatus status) {
        response.setResultCode(ResultCode.Success);
        response.setGlobalStatus(status);
        return response;
    }

    /// For a transaction that does not exist, or not for this client: clients report an error for
    /// this status. Without an outcome there must be no response.
    private static <R extends AbstractGlobalEndResponse> R undecided(R response, Throwable failure) {
        if (Failures.isTemporary(failure)) {
            throw new IllegalStateException("the decision could not be written", Failures.cause(failure));
        }
        Failures.response(response, failure, TransactionExceptionCode.GlobalTransactionStatusInvalid);
        response.setGlobalStatus(GlobalStatus.Finished);
        return response;
    }

    CompletableFuture<GlobalStatusResponse> status(Client client, AbstractGlobalEndRequest request) {
        return log.read(client, reader -> {
                    Transaction transaction = reader.find(request.getXid());
                    return transaction != null && log.access().mayRead(client.caller(), transaction)
                            ? SeataStatuses.of(transaction, reader.mostFailures(request.getXid()))
                            : GlobalStatus.Finished;
                })
                .handle((status, failure) -> {
                    var response = new GlobalStatusResponse();
                    if (failure == null) {
                        return ended(response, status);
                    }
                    response.setGlobalStatus(GlobalStatus.UnKnown);
                    return Failures.response(response, failure, TransactionExceptionCode.FailedStore);
                });
    }
}
