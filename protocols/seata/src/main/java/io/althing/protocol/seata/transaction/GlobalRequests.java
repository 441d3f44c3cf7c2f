package io.althing.protocol.seata.transaction;

import io.althing.api.mapping.StageFailures;
import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.TransactionRefusal;
import io.althing.feature.transactions.state.model.IssuedIds;
import io.althing.feature.transactions.state.model.RetryPolicy;
import io.althing.feature.transactions.state.model.Transaction;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.store.cluster.FeatureLevel;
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

/// Handles the requests about global transactions: begin, commit, rollback, report and status.
/// Thread-safe.
final class GlobalRequests {
    /// The retry policy for calls to participants. The delays stay short, because rows remain
    /// locked until a restarted participant is called again.
    private static final RetryPolicy RETRY = new RetryPolicy(500, 10_000, 10, 0);

    /// How long to keep trying to write a decision. Clients time out after 30 seconds, and then
    /// send the decision again.
    private static final long DECIDE_SECONDS_MAX = 25;

    /// How many ids to try for one transaction. At 10,000 transactions a second, one id in 400,000 is
    /// already in use.
    private static final int ID_ATTEMPTS = 4;

    private final ProtocolContext context;
    private final ClientTransactions log;
    private final SecondPhase secondPhase;

    GlobalRequests(ProtocolContext context, ClientTransactions log) {
        this.context = context;
        this.log = log;
        this.secondPhase = new SecondPhase(context, log.access());
    }

    /// Begins a transaction. Its id starts with the address of this member. Clients prefer that
    /// address for the transaction's later requests, and use another member if this member fails.
    CompletableFuture<GlobalBeginResponse> begin(Client client, GlobalBeginRequest request) {
        return beginWithNewId(client, request, ID_ATTEMPTS).handle((xid, failure) -> {
            var response = new GlobalBeginResponse();
            if (failure != null) {
                return Failures.response(response, failure, TransactionExceptionCode.BeginFailed);
            }
            response.setResultCode(ResultCode.Success);
            response.setXid(xid);
            return response;
        });
    }

    /// Issues an id, begins the transaction, and returns the id.
    private CompletableFuture<String> beginWithNewId(Client client, GlobalBeginRequest request, int attempts) {
        Member member = context.member();
        if (member.store().membership().featureLevel() < FeatureLevel.THIRD) {
            String xid = client.memberAddress() + ":" + member.randomId();
            return log.write(client, () -> begin(client, xid, request)).thenApply(_ -> xid);
        }
        String xid = IssuedIds.of(client.memberAddress(), member.clusterClock().millis(), member.randomId());
        return log.beginNew(client, () -> begin(client, xid, request))
                .thenApply(_ -> xid)
                .exceptionallyCompose(failure -> attempts > 1 && Failures.is(TransactionRefusal.EXISTS, failure)
                        ? beginWithNewId(client, request, attempts - 1)
                        : CompletableFuture.failedFuture(failure));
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

    /// Commits a transaction. The response is sent when all participants have committed, or when
    /// [SecondPhase] stops waiting. In AT mode it is sent right after the decision, because the
    /// changes are already visible.
    CompletableFuture<GlobalCommitResponse> commit(Client client, AbstractGlobalEndRequest request) {
        return decide(client, request.getXid(), true)
                .thenCompose(_ -> log.access().lookup(client.caller()).existing(request.getXid()))
                .thenCompose(secondPhase::await)
                .handle((status, failure) -> {
                    var response = new GlobalCommitResponse();
                    if (failure != null) {
                        return undecided(response, failure);
                    }
                    // If the transaction was rolled back instead, report the status of a rollback after a timeout.
                    // Clients mistake some of the plain rollback statuses for a successful commit.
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
                .thenCompose(_ -> log.access().lookup(client.caller()).existing(request.getXid()))
                .thenCompose(secondPhase::await)
                .handle((status, failure) -> {
                    var response = new GlobalRollbackResponse();
                    return failure == null ? ended(response, status) : undecided(response, failure);
                });
    }

    /// Records the saga engine's report: either how the saga has ended, or whether it must continue
    /// forward or compensate. If the saga runs inside another transaction, the report does not
    /// decide that transaction.
    CompletableFuture<GlobalReportResponse> report(Client client, GlobalReportRequest request) {
        var response = new GlobalReportResponse();
        return write(client, () -> SagaTranslation.report(request.getXid(), request.getGlobalStatus()), deadlineNanos())
                .exceptionallyCompose(failure -> ignoreRefusal(TransactionRefusal.WRONG_KIND, failure))
                .thenCompose(_ -> status(client, request))
                .handle((status, failure) ->
                        failure == null ? ended(response, status.getGlobalStatus()) : undecided(response, failure));
    }

    private static CompletableFuture<Long> ignoreRefusal(TransactionRefusal reason, Throwable failure) {
        return Failures.is(reason, failure)
                ? CompletableFuture.completedFuture(0L)
                : CompletableFuture.failedFuture(failure);
    }

    private static long deadlineNanos() {
        return System.nanoTime() + TimeUnit.SECONDS.toNanos(DECIDE_SECONDS_MAX);
    }

    /// Writes the decision to commit or roll back. The future also succeeds if the transaction was
    /// already decided, even the other way.
    private CompletableFuture<Long> decide(Client client, String xid, boolean isCommit) {
        String reason = isCommit ? "" : "the application rolled it back";
        return write(client, () -> new TransactionOperation.Decide(xid, isCommit, reason), deadlineNanos())
                .exceptionallyCompose(failure -> ignoreRefusal(TransactionRefusal.DECIDED, failure));
    }

    /// Writes the operation, and retries temporary failures until the deadline. Clients treat every
    /// response as a success, so they must not get one while the cluster has no leader.
    private CompletableFuture<Long> write(Client client, Supplier<TransactionOperation> operation, long deadlineNanos) {
        return log.retries().until(deadlineNanos, Failures::isTemporary, () -> log.write(client, operation));
    }

    private static <R extends AbstractGlobalEndResponse> R ended(R response, GlobalStatus status) {
        response.setResultCode(ResultCode.Success);
        response.setGlobalStatus(status);
        return response;
    }

    /// Fills the response for a request that failed, for example because the transaction does not
    /// exist or the client may not access it. The status is `Finished`, which clients report as an
    /// error.
    ///
    /// @throws IllegalStateException if the failure is temporary. The outcome is then unknown, so
    ///     no response may be sent
    private static <R extends AbstractGlobalEndResponse> R undecided(R response, Throwable failure) {
        if (Failures.isTemporary(failure)) {
            throw new IllegalStateException("the decision could not be written", StageFailures.cause(failure));
        }
        Failures.response(response, failure, TransactionExceptionCode.GlobalTransactionStatusInvalid);
        response.setGlobalStatus(GlobalStatus.Finished);
        return response;
    }

    CompletableFuture<GlobalStatusResponse> status(Client client, AbstractGlobalEndRequest request) {
        return log.read(client, reader -> {
                    Transaction transaction =
                            reader.find(log.access().lookup(client.caller()).existing(reader, request.getXid()));
                    return transaction != null && log.access().mayRead(client.caller(), transaction)
                            ? SeataStatuses.of(transaction, reader.mostFailures(transaction.id()))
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
