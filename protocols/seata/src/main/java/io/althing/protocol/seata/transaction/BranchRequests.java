package io.althing.protocol.seata.transaction;

import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.model.BranchCall;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.ProtocolContext;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.read.ReadPermission;
import io.althing.protocol.seata.transaction.RowLocks.Row;
import io.althing.store.data.Bytes;
import io.althing.store.memory.HeapShare;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.seata.core.exception.TransactionExceptionCode;
import org.apache.seata.core.model.BranchStatus;
import org.apache.seata.core.model.BranchType;
import org.apache.seata.core.protocol.ResultCode;
import org.apache.seata.core.protocol.transaction.AbstractTransactionResponse;
import org.apache.seata.core.protocol.transaction.BranchRegisterRequest;
import org.apache.seata.core.protocol.transaction.BranchRegisterResponse;
import org.apache.seata.core.protocol.transaction.BranchReportRequest;
import org.apache.seata.core.protocol.transaction.BranchReportResponse;
import org.apache.seata.core.protocol.transaction.GlobalLockQueryResponse;
import org.jspecify.annotations.Nullable;

/// Handles the requests about branches: registers a branch with its row locks, records the result
/// of its first phase, and checks row locks. Thread-safe.
final class BranchRequests {
    /// Matches the application data of a client whose local transaction holds database rows. The
    /// rollback of another transaction may be waiting for these rows.
    private static final Pattern HOLDS_ROWS = Pattern.compile("\"autoCommit\"\\s*:\\s*false");

    private final Member member;
    private final Executor executor;
    private final ClientTransactions log;

    BranchRequests(ProtocolContext context, ClientTransactions log) {
        this.member = context.member();
        this.executor = context.watchExecutor();
        this.log = log;
    }

    CompletableFuture<BranchRegisterResponse> register(Client client, BranchRegisterRequest request) {
        long id = member.randomId();
        String data = text(request.getApplicationData());
        String xid = text(request.getXid());
        var added = request.getBranchType() == BranchType.SAGA
                ? requireSaga(client, xid)
                : withLocks(client, request, locks -> add(client, id, request, locks));
        return added.handle((_, failure) -> {
            var response = new BranchRegisterResponse();
            if (failure == null) {
                response.setResultCode(ResultCode.Success);
                response.setBranchId(id);
                return response;
            }
            Failures.response(response, failure, TransactionExceptionCode.BranchRegisterFailed);
            explainDenial(response, failure, "WRITE", request);
            boolean isRollback =
                    response.getTransactionExceptionCode() == TransactionExceptionCode.LockKeyConflictFailFast;
            if (isRollback && !HOLDS_ROWS.matcher(data).find()) {
                // This client holds no rows that the rollback waits for, so report a conflict that the client may
                // retry.
                response.setTransactionExceptionCode(TransactionExceptionCode.LockKeyConflict);
            }
            return response;
        });
    }

    /// Runs work with the request's rows, once their memory is reserved.
    private <T> CompletableFuture<T> withLocks(
            Client client, BranchRegisterRequest request, Function<List<Row>, CompletableFuture<T>> work) {
        var locks = new RowLocks(text(request.getResourceId()), text(request.getLockKey()));
        long bytes = locks.estimatedBytes();
        var memory = member.memory(HeapShare.WORK).open(client.caller());
        return log.retries()
                .whileOverloaded(() -> memory.tryGrowTo(bytes)
                        ? requireConnection(client)
                        : CompletableFuture.failedFuture(RequestErrors.of(Outcome.Reason.OVERLOADED)))
                .thenCompose(_ -> work.apply(locks.rows()))
                .whenComplete((_, _) -> memory.close());
    }

    /// Fails if the client has left. It then never learns of its branch, so it needs no further locks.
    private static CompletableFuture<Void> requireConnection(Client client) {
        return client.isConnected().getAsBoolean()
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(ErrorKind.CANCELLED.because("the client has disconnected"));
    }

    /// Adds the branch and acquires its row locks. Many rows are locked in parts, each part in its
    /// own log entry, so that a large branch does not delay other clients. Every part except the
    /// last is stored as an extra branch that only holds locks and is never called.
    private CompletableFuture<Long> add(Client client, long id, BranchRegisterRequest request, List<Row> locks) {
        if (locks.size() <= BranchSpec.LOCKS_MAX) {
            return addFrom(0, client, id, request, locks);
        }
        return log.read(client, reader -> RowLocks.missing(reader, text(request.getXid()), locks))
                .thenCompose(missing -> addFrom(0, client, id, request, missing));
    }

    private CompletableFuture<Long> addFrom(
            int from, Client client, long id, BranchRegisterRequest request, List<Row> locks) {
        String xid = text(request.getXid());
        int to = Math.min(locks.size(), from + BranchSpec.LOCKS_MAX);
        List<String> part =
                locks.subList(from, to).stream().map(Row::name).distinct().toList();
        if (to == locks.size()) {
            return log.write(client, () -> new TransactionOperation.AddBranch(xid, branch(client, id, request, part)));
        }
        var rows = new BranchSpec(id + "-rows-" + to, List.of(), null, null, Bytes.EMPTY, part);
        return log.write(client, () -> new TransactionOperation.AddBranch(xid, rows))
                .thenCompose(_ -> requireConnection(client))
                .thenComposeAsync(_ -> addFrom(to, client, id, request, locks), executor);
    }

    /// If the request was denied, appends the permission that row locks need to the response's
    /// message. Seata's clients include the message in their exception.
    private static void explainDenial(
            AbstractTransactionResponse response, Throwable failure, String access, BranchRegisterRequest request) {
        if (RequestErrors.kindOf(failure) == ErrorKind.PERMISSION_DENIED
                && !text(request.getLockKey()).isEmpty()) {
            response.setMsg(response.getMsg() + "; row locks need " + access + " for transaction-resource/"
                    + request.getResourceId());
        }
    }

    /// Checks that the transaction is a saga, and fails otherwise. The steps of a saga are not
    /// stored here: the coordinator calls the saga engine for the whole saga, and the engine keeps
    /// the steps in its own tables.
    private CompletableFuture<Long> requireSaga(Client client, String xid) {
        return log.read(client, reader -> {
            if (log.access().find(reader, client.caller(), xid).kind() != TransactionKind.SEATA_SAGA) {
                throw new IllegalArgumentException("the cluster would be unable to retry a saga within the transaction "
                        + xid + ": start the state machine outside of a global transaction");
            }
            return reader.revision();
        });
    }

    private static BranchSpec branch(Client client, long id, BranchRegisterRequest request, List<String> locks) {
        String resource = text(request.getResourceId());
        BranchCall call =
                new BranchTarget(request.getBranchType(), resource, client.application(), client.address()).call();
        Bytes data = Bytes.utf8(text(request.getApplicationData()));
        return new BranchSpec(Long.toString(id), List.of(), call, call, data, locks);
    }

    /// Replaces null by an empty string. A client may omit any text field.
    private static String text(@Nullable String text) {
        return text == null ? "" : text;
    }

    CompletableFuture<BranchReportResponse> report(Client client, BranchReportRequest request) {
        var noted = request.getBranchType() == BranchType.SAGA
                ? requireSaga(client, text(request.getXid()))
                : log.write(client, () -> operation(request));
        return noted.handle((_, failure) -> {
            var response = new BranchReportResponse();
            response.setResultCode(ResultCode.Success);
            return failure == null
                    ? response
                    : Failures.response(response, failure, TransactionExceptionCode.BranchReportFailed);
        });
    }

    private static TransactionOperation operation(BranchReportRequest request) {
        String xid = text(request.getXid());
        String branch = Long.toString(request.getBranchId());
        BranchStatus status = request.getStatus();
        if (status == BranchStatus.Registered) {
            // A TCC action has changed the data that its second phase will receive.
            return new TransactionOperation.ReplaceInput(xid, branch, Bytes.utf8(text(request.getApplicationData())));
        }
        // After a failed or read-only first phase, there is nothing to commit or roll back.
        boolean isDone = status != BranchStatus.PhaseOne_Failed && status != BranchStatus.PhaseOne_RDONLY;
        return new TransactionOperation.ReportTry(xid, branch, isDone, status.name());
    }

    /// Responds whether the rows are lockable, which means that no other transaction has locked any
    /// of them.
    CompletableFuture<GlobalLockQueryResponse> queryLocks(Client client, BranchRegisterRequest request) {
        return withLocks(client, request, locks -> areFree(client, request.getXid(), locks))
                .handle((isFree, failure) -> {
                    var response = new GlobalLockQueryResponse();
                    if (failure != null) {
                        Failures.response(response, failure, TransactionExceptionCode.LockableCheckFailed);
                        explainDenial(response, failure, "READ", request);
                        return response;
                    }
                    response.setResultCode(ResultCode.Success);
                    response.setLockable(isFree);
                    return response;
                });
    }

    private CompletableFuture<Boolean> areFree(Client client, String xid, List<Row> locks) {
        return log.read(client, reader -> {
            // All rows have the same resource.
            reader.resourceKeys(locks.stream().limit(1).map(Row::name).toList())
                    .forEach(key -> log.access().state().require(client.caller(), ReadPermission.of(key)));
            return locks.stream()
                    .map(row -> reader.lockOwner(row.name()))
                    .allMatch(owner -> owner == null || owner.id().equals(xid));
        });
    }
}
