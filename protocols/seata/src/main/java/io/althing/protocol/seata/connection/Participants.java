package io.althing.protocol.seata.connection;

import io.althing.feature.transactions.service.CallOutcomes;
import io.althing.feature.transactions.service.ParticipantCaller;
import io.althing.feature.transactions.service.TransactionAccess;
import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.feature.transactions.state.model.TryState;
import io.althing.platform.concurrent.Background;
import io.althing.protocol.seata.transaction.BranchTarget;
import io.althing.protocol.seata.transaction.SagaTranslation;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.seata.core.model.BranchStatus;
import org.apache.seata.core.model.BranchType;
import org.apache.seata.core.protocol.ResultCode;
import org.apache.seata.core.protocol.transaction.AbstractBranchEndRequest;
import org.apache.seata.core.protocol.transaction.AbstractBranchEndResponse;
import org.apache.seata.core.protocol.transaction.BranchCommitRequest;
import org.apache.seata.core.protocol.transaction.BranchRollbackRequest;
import org.apache.seata.core.protocol.transaction.UndoLogDeleteRequest;
import org.jspecify.annotations.Nullable;

/// Tracks which connections serve which resources, and calls the applications on these connections
/// to commit or roll back branches. Thread-safe.
public final class Participants implements ParticipantCaller {
    /// The number of attempts after which a branch that the database does not know counts as
    /// already finished. Earlier attempts are retried, because a slow application may still deliver
    /// the branch to the database. This many attempts take more than a minute, even if every second
    /// one is made by a leader that has no connection to the application.
    private static final int UNKNOWN_BRANCH_ATTEMPTS = 20;

    private static final short UNDO_LOG_DAYS = 7;

    private final Map<String, List<ClientConnectionHandler>> byResource = new ConcurrentHashMap<>();
    private final Map<Integer, Call> calls = new ConcurrentHashMap<>();
    private final AtomicInteger lastId = new AtomicInteger();

    private final TransactionAccess access;

    private record Call(ClientConnectionHandler connection, DueCall due, CompletableFuture<CallOutcome> outcome) {}

    Participants(TransactionAccess access) {
        this.access = access;
    }

    /// Records that the connection serves these resources, in addition to the resources it
    /// registered earlier.
    void add(ClientConnectionHandler connection, List<String> resources) {
        for (String resource : resources) {
            byResource.compute(resource, (_, known) -> {
                var connections = known == null ? new CopyOnWriteArrayList<ClientConnectionHandler>() : known;
                if (!connections.contains(connection)) {
                    connections.add(connection);
                }
                return connections;
            });
        }
    }

    void remove(ClientConnectionHandler connection) {
        byResource.keySet().forEach(resource -> forget(connection, resource));
        failCalls(call -> call.connection().equals(connection), "the application has disconnected");
    }

    /// Records that the connection no longer serves a resource.
    void remove(ClientConnectionHandler connection, String resource) {
        forget(connection, resource);
        failCalls(
                call -> call.connection().equals(connection)
                        && BranchTarget.of(call.due().call()).resource().equals(resource),
                "the application has unregistered the resource");
    }

    private void forget(ClientConnectionHandler connection, String resource) {
        byResource.computeIfPresent(resource, (_, connections) -> {
            connections.remove(connection);
            return connections.isEmpty() ? null : connections;
        });
    }

    private void failCalls(Predicate<Call> isAffected, String reason) {
        calls.values().stream()
                .filter(isAffected)
                .forEach(call -> call.outcome().complete(CallOutcomes.failed(reason)));
    }

    /// Asks one connected application of each database and user to delete the undo logs that are
    /// older than 7 days.
    @Override
    public void deleteOldUndoLogs() {
        byResource.forEach((resource, connections) -> {
            if (resource.startsWith("jdbc:")) {
                var request = new UndoLogDeleteRequest();
                request.setResourceId(resource);
                request.setSaveDays(UNDO_LOG_DAYS);
                request.setBranchType(BranchType.AT);
                // Any client can claim a resource, so one user's connection must not stand in for another's.
                var asked = new HashSet<String>();
                connections.stream()
                        .filter(ClientConnectionHandler::isReading)
                        .filter(connection ->
                                asked.add(String.valueOf(connection.caller().user())))
                        .forEach(connection -> connection.request(nextId(), request));
            }
        });
    }

    public int resourceCount() {
        return byResource.size();
    }

    /// Returns the next id for a request to an application. These ids are negative, so that they
    /// never equal the positive ids of the clients' own requests. The Go client keeps both kinds in
    /// one table, and would lose the response to a commit if a call had the same id.
    private int nextId() {
        return lastId.updateAndGet(id -> id == Integer.MIN_VALUE ? -1 : id - 1);
    }

    @Override
    public CompletableFuture<CallOutcome> call(DueCall due) {
        if (due.tried() == TryState.FAILED) {
            return CompletableFuture.completedFuture(
                    CallOutcomes.succeeded(due, "the application had already rolled the branch back", new byte[0]));
        }
        var target = BranchTarget.of(due.call());
        var connection = connection(due);
        if (connection == null) {
            return CompletableFuture.completedFuture(CallOutcomes.unreachable("no application with this resource is"
                    + " connected to this member: the clients' list of servers must have all members"));
        }
        int id = nextId();
        var outcome = new CompletableFuture<CallOutcome>();
        calls.put(id, new Call(connection, due, outcome));
        Background.logFailure(outcome.whenComplete((_, _) -> calls.remove(id)));
        connection.request(id, request(due, target));
        if (!connection.isOpen()) {
            outcome.complete(CallOutcomes.failed("the application has disconnected"));
        }
        return outcome;
    }

    /// The commit of an AT branch only deletes undo logs, and its client already has the response.
    @Override
    public boolean isAwaited(DueCall due) {
        return BranchTarget.of(due.call()).type() != BranchType.AT;
    }

    /// Returns whether [#call] can handle this call here: either a suitable application is
    /// connected, or none is needed.
    boolean canFinish(DueCall due) {
        return due.tried() == TryState.FAILED || connection(due) != null;
    }

    /// Chooses the connection for a call, or returns null if there is none. The first attempt
    /// prefers the address from which the branch was registered. Each later attempt uses the next
    /// connection, because an application may not respond.
    private @Nullable ClientConnectionHandler connection(DueCall due) {
        var target = BranchTarget.of(due.call());
        var candidates = connectionsFor(due)
                .filter(ClientConnectionHandler::isReading)
                .sorted(Comparator.comparing(each -> !each.address().equals(target.address())))
                .toList();
        return candidates.isEmpty() ? null : candidates.get((due.attempt() - 1) % candidates.size());
    }

    /// Returns the connections that may finish the branch. A client can claim any resource and
    /// application name, so its user must also have the permission to change the transaction.
    private Stream<ClientConnectionHandler> connectionsFor(DueCall due) {
        var target = BranchTarget.of(due.call());
        return byResource.getOrDefault(target.resource(), List.of()).stream()
                .filter(each ->
                        target.isForAnyApplication() || each.application().equals(target.application()))
                .filter(each -> access.mayFinish(each.caller(), due));
    }

    private static AbstractBranchEndRequest request(DueCall due, BranchTarget target) {
        var request =
                due.direction() == DueCall.Direction.FORWARD ? new BranchCommitRequest() : new BranchRollbackRequest();
        request.setXid(due.transaction());
        request.setBranchId(branchId(due));
        request.setBranchType(target.type());
        request.setResourceId(target.resource());
        request.setApplicationData(
                isSaga(due) ? SagaTranslation.applicationData(due) : due.input().toString());
        return request;
    }

    private static boolean isSaga(DueCall due) {
        return due.kind() == TransactionKind.SEATA_SAGA;
    }

    private static long branchId(DueCall due) {
        return isSaga(due) ? SagaTranslation.BRANCH_ID : Long.parseLong(due.branch());
    }

    /// Completes the call that an application has responded to. A response that matches no pending
    /// call is ignored.
    ///
    /// A client may respond on a different connection than the one on which it was called. It may
    /// even respond after a restart of this member, when call ids are reused. So a response
    /// completes a call only if all of these conditions hold:
    ///
    /// - The response has the id of the call.
    /// - The response names the call's transaction and branch. A failure is exempt, because it
    ///   names neither.
    /// - The connection is one that could have received the call. Seata's client registers all of
    ///   its resources on each connection that it opens.
    void responded(ClientConnectionHandler connection, int id, AbstractBranchEndResponse response) {
        var call = calls.get(id);
        if (call == null
                || !isFor(call.due(), response)
                || connectionsFor(call.due()).noneMatch(connection::equals)) {
            return;
        }
        var turn = isSaga(call.due()) && response.getResultCode() != ResultCode.Failed
                ? SagaTranslation.turn(call.due(), response.getBranchStatus())
                : null;
        if (turn == null) {
            call.outcome().complete(outcome(call.due(), response));
        } else if (calls.remove(id, call)) {
            // The saga engine wants to reverse the saga's direction. Write that, and then report this call as
            // failed. If the write succeeds, the transaction log ignores the failure. Otherwise the failure causes
            // a retry of the call.
            var failure = CallOutcomes.failed(response.getBranchStatus().name());
            Background.logFailure(access.write(Caller.of(User.ROOT), turn)
                    .whenComplete((_, _) -> call.outcome().complete(failure)));
        }
    }

    /// Returns whether the response belongs to this call. A failure always matches, because
    /// failures do not name their branch.
    private static boolean isFor(DueCall due, AbstractBranchEndResponse response) {
        return response.getResultCode() == ResultCode.Failed
                || due.transaction().equals(response.getXid()) && branchId(due) == response.getBranchId();
    }

    private static CallOutcome outcome(DueCall due, AbstractBranchEndResponse response) {
        BranchStatus status = response.getBranchStatus();
        if (response.getResultCode() == ResultCode.Failed) {
            return CallOutcomes.failed(status + ": " + response.getMsg());
        }
        return switch (status) {
            case PhaseTwo_Committed, PhaseTwo_Rollbacked -> CallOutcomes.succeeded(due, status.name(), new byte[0]);
            case PhaseTwo_CommitFailed_XAER_NOTA_Retryable, PhaseTwo_RollbackFailed_XAER_NOTA_Retryable ->
                due.attempt() < UNKNOWN_BRANCH_ATTEMPTS
                        ? CallOutcomes.failed(status.name())
                        : CallOutcomes.succeeded(due, "the database no longer knows the branch", new byte[0]);
            case PhaseTwo_CommitFailed_Unretryable, PhaseTwo_RollbackFailed_Unretryable ->
                CallOutcomes.refused(status.name() + ": look into the log of the application");
            default -> CallOutcomes.failed(status.name());
        };
    }
}
