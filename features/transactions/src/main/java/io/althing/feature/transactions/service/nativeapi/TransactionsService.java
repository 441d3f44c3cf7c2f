package io.althing.feature.transactions.service.nativeapi;

import static io.althing.platform.authentication.AuthenticationInterceptor.respondToCaller;

import io.althing.api.v1.AddBranchRequest;
import io.althing.api.v1.AwaitTransactionsRequest;
import io.althing.api.v1.AwaitTransactionsResponse;
import io.althing.api.v1.BeginTransactionRequest;
import io.althing.api.v1.CountOutcomesRequest;
import io.althing.api.v1.CountOutcomesResponse;
import io.althing.api.v1.DecideTransactionRequest;
import io.althing.api.v1.EnterBarrierRequest;
import io.althing.api.v1.GetTransactionRequest;
import io.althing.api.v1.ListTransactionsRequest;
import io.althing.api.v1.ListTransactionsResponse;
import io.althing.api.v1.ParticipateRequest;
import io.althing.api.v1.ParticipateResponse;
import io.althing.api.v1.ReportTryRequest;
import io.althing.api.v1.ResolveBranchRequest;
import io.althing.api.v1.RetryBranchRequest;
import io.althing.api.v1.TransactionBatchRequest;
import io.althing.api.v1.TransactionBatchResponse;
import io.althing.api.v1.TransactionChangeResponse;
import io.althing.api.v1.TransactionDescription;
import io.althing.api.v1.TransactionsGrpc;
import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.service.nativeapi.SagaStarts;
import io.althing.feature.transactions.service.ParticipantAddresses;
import io.althing.feature.transactions.service.ParticipantCallers;
import io.althing.feature.transactions.service.TransactionAccess;
import io.althing.feature.transactions.service.http.HttpCaller;
import io.althing.feature.transactions.service.http.HttpConnections;
import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.model.BranchCall;
import io.althing.feature.transactions.state.model.Names;
import io.althing.feature.transactions.state.model.Transaction;
import io.althing.node.metrics.WaitingCallMetrics;
import io.althing.platform.ProtocolContext;
import io.althing.platform.TargetNetworks;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.RequiredField;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.read.Consistency;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.FeatureLevel;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Implements the gRPC service `althing.v1.Transactions`.
public final class TransactionsService extends TransactionsGrpc.TransactionsImplBase
        implements MetricsSource, AutoCloseable {
    private static final int STUCK_PER_READ = 1_000;

    private static final int WAIT_MILLIS_MAX = 60_000;

    private final ProtocolContext context;
    private final TransactionAccess access;
    private final ParticipantCallers callers;
    private final Workers workers;
    private final TransactionChanges changes;
    private final List<Runnable> connections;
    private final WaitingCallMetrics waitingCallMetrics = new WaitingCallMetrics();

    /// Creates the service, and registers the callers for HTTP, gRPC, worker and topic targets with
    /// the coordinator.
    ///
    /// @param participantNetworks the networks in which HTTP and gRPC participants may be called
    public TransactionsService(ProtocolContext context, TargetNetworks participantNetworks) {
        this.context = context;
        this.access = new TransactionAccess(context);
        this.workers = new Workers(context);
        context.waitingCalls().register("transaction", waitingCallMetrics);
        var addresses = new ParticipantAddresses(participantNetworks, context.outboundThreads());
        this.changes = new TransactionChanges(access, addresses, new TopicTargets(MessagingAccess.of(context)));
        var committed = new CommittedSagas((caller, steps) -> changes.checkTargets(caller, steps, null));
        context.provide(SagaStarts.class, (caller, sagas) -> {
            sagas.forEach(saga -> access.checkNewId(caller, saga.getId(), saga.getApplication()));
            var stored = sagas.stream()
                    .map(saga -> access.lookup(caller)
                            .ofNew(saga.getId())
                            .thenApply(id -> saga.toBuilder().setId(id).build()))
                    .toList();
            return CompletableFuture.allOf(stored.toArray(CompletableFuture<?>[]::new))
                    .thenCompose(_ -> committed.command(
                            caller,
                            stored.stream().map(CompletableFuture::resultNow).toList()));
        });
        var http = new HttpConnections(addresses, context.outboundThreads());
        var grpc = new GrpcCaller(addresses, false);
        var encryptedGrpc = new GrpcCaller(addresses, true);
        this.connections = List.of(grpc::close, encryptedGrpc::close);
        this.callers = ParticipantCallers.of(context);
        callers.register("http://", new HttpCaller(http));
        callers.register("https://", new HttpCaller(http));
        callers.register("grpc://", grpc);
        callers.register("grpcs://", encryptedGrpc);
        callers.register(BranchCall.WORKER, workers);
        callers.register(BranchCall.TOPIC, new TopicCaller(context));
    }

    /// Executes the single operation of a call, and responds with its revision.
    ///
    /// @param operation builds the operation from the request, and throws if the request is not
    ///     valid
    private void change(StreamObserver<TransactionChangeResponse> call, Supplier<TransactionOperation> operation) {
        respondToCaller(call, caller -> {
            var change = operation.get();
            return TransactionChanges.response(change.transaction(), access.send(caller, false, change));
        });
    }

    @Override
    public void begin(BeginTransactionRequest request, StreamObserver<TransactionChangeResponse> call) {
        respondToCaller(call, caller -> changes.begin(caller, request));
    }

    @Override
    public void addBranch(AddBranchRequest request, StreamObserver<TransactionChangeResponse> call) {
        respondToCaller(call, caller -> changes.addBranch(caller, request));
    }

    @Override
    public void batch(TransactionBatchRequest request, StreamObserver<TransactionBatchResponse> call) {
        respondToCaller(call, caller -> changes.batch(caller, request));
    }

    @Override
    public void reportTry(ReportTryRequest request, StreamObserver<TransactionChangeResponse> call) {
        change(call, () -> {
            RequiredField.check(
                    request.hasDone(), "done", "true if the try has succeeded, or to false if it was refused");
            return new TransactionOperation.ReportTry(
                    request.getId(), request.getBranch(), request.getDone(), Names.remark(request.getAnswer()));
        });
    }

    @Override
    public void decide(DecideTransactionRequest request, StreamObserver<TransactionChangeResponse> call) {
        respondToCaller(call, caller -> changes.decide(caller, request));
    }

    @Override
    public void retry(RetryBranchRequest request, StreamObserver<TransactionChangeResponse> call) {
        change(call, () -> new TransactionOperation.RetryNow(request.getId(), request.getBranch()));
    }

    @Override
    public void resolve(ResolveBranchRequest request, StreamObserver<TransactionChangeResponse> call) {
        change(call, () -> {
            if (request.getReason().isBlank()) {
                throw new IllegalArgumentException("say in `reason` what was done by hand: the audit log records it");
            }
            Boolean isUndo = request.hasUndo() && isThirdLevel() ? request.getUndo() : null;
            return new TransactionOperation.Resolve(
                    request.getId(), request.getBranch(), Names.remark(request.getReason()), isUndo);
        });
    }

    private boolean isThirdLevel() {
        return context.member().store().membership().featureLevel() >= FeatureLevel.THIRD;
    }

    @Override
    public void enterBarrier(EnterBarrierRequest request, StreamObserver<TransactionChangeResponse> call) {
        change(call, () -> {
            RequiredField.check(request.hasUndo(), "undo", "true for a compensation or cancel, and to false otherwise");
            return new TransactionOperation.EnterBarrier(
                    request.getId(), request.getBranch(), request.getAction(), request.getUndo());
        });
    }

    @Override
    public void list(ListTransactionsRequest request, StreamObserver<ListTransactionsResponse> call) {
        respondToCaller(
                call,
                caller -> access.read(
                        caller, reader -> new TransactionDescriptions(access, reader, caller).list(request)));
    }

    @Override
    public void countOutcomes(CountOutcomesRequest request, StreamObserver<CountOutcomesResponse> call) {
        respondToCaller(
                call,
                caller -> access.read(
                        caller, reader -> new TransactionDescriptions(access, reader, caller).countOutcomes(request)));
    }

    private CompletableFuture<TransactionDescription> describe(
            Caller caller, GetTransactionRequest request, Consistency consistency) {
        return access.read(
                caller,
                consistency,
                reader -> new TransactionDescriptions(access, reader, caller)
                        .describe(request.getId(), request.getBranch()));
    }

    @Override
    public void get(GetTransactionRequest request, StreamObserver<TransactionDescription> call) {
        String id = request.getId();
        if (request.getWaitMillis() <= 0) {
            respondToCaller(call, caller -> describe(caller, request, Consistency.LINEARIZABLE));
            return;
        }
        Caller caller = AuthenticationInterceptor.currentCaller();
        var waiting = context.waitingCalls().movable(call, waitingCallMetrics);
        Consumer<Consistency> respond = consistency ->
                Background.logFailure(describe(caller, request, consistency).whenComplete((description, failure) -> {
                    if (failure == null) {
                        waiting.onNext(description);
                    } else {
                        waiting.onError(RequestErrors.of(failure));
                    }
                }));
        waiting.setTimeout(
                Math.min(request.getWaitMillis(), WAIT_MILLIS_MAX), () -> respond.accept(Consistency.LINEARIZABLE));
        // After this linearizable read, the local state contains everything that was committed before the call.
        Background.logFailure(access.read(caller, reader -> access.find(reader, caller, id))
                .whenComplete((found, failure) -> {
                    if (failure != null || found.state().isOver()) {
                        respond.accept(failure == null ? Consistency.SERIALIZABLE : Consistency.LINEARIZABLE);
                        return;
                    }
                    access.follow(
                            waiting,
                            caller,
                            TransactionAccess.toRead(found),
                            found.id(),
                            log -> isOver(log.find(found.id())),
                            isOver -> {
                                if (isOver) {
                                    respond.accept(Consistency.SERIALIZABLE);
                                }
                            });
                }));
    }

    @Override
    public void awaitAny(AwaitTransactionsRequest request, StreamObserver<AwaitTransactionsResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        List<String> ids = request.getIdsList();
        if (ids.isEmpty() || ids.size() > TransactionChanges.BATCH_MAX) {
            call.onError(ErrorKind.INVALID_ARGUMENT.because(
                    "name 1 to " + TransactionChanges.BATCH_MAX + " transactions in `ids`, not " + ids.size()));
            return;
        }
        Function<TransactionReader, AwaitTransactionsResponse> read =
                reader -> new TransactionDescriptions(access, reader, caller).thoseOver(ids);
        if (request.getWaitMillis() <= 0) {
            respondToCaller(call, _ -> access.read(caller, read));
            return;
        }
        var waiting = context.waitingCalls().movable(call, waitingCallMetrics);
        waiting.setTimeout(
                Math.min(request.getWaitMillis(), WAIT_MILLIS_MAX),
                () -> UnaryResponses.respond(waiting, () -> access.read(caller, read)));
        access.awaitResult(waiting, caller, ids, read, response -> response.getTransactionsCount() > 0);
    }

    private static boolean isOver(@Nullable Transaction transaction) {
        return transaction == null || transaction.state().isOver();
    }

    @Override
    public StreamObserver<ParticipateRequest> participate(StreamObserver<ParticipateResponse> call) {
        return workers.connect(
                AuthenticationInterceptor.currentCaller(), (ServerCallStreamObserver<ParticipateResponse>) call);
    }

    @Override
    public void writeMetrics(PrometheusText out) {
        var totals = access.state().readNow(keys -> new TransactionReader(keys).totals());
        out.gauge("althing_transactions", "Transactions across services, by state.")
                .sample(totals.active(), "state", "active")
                .sample(totals.committing(), "state", "committing")
                .sample(totals.rollingBack(), "state", "rolling_back")
                .sample(totals.over(), "state", "over");
        writeStuckBranches(totals.stuckBranches(), out);
        callers.writeMetrics(out);
        out.gauge("althing_transactions_workers", "Programs that are connected to this member as participants.")
                .sample(workers.count());
    }

    @Override
    public void writeMetricsFor(Caller caller, PrometheusText out) {
        int stuck = access.state().readNow(keys -> {
            var reader = new TransactionReader(keys);
            int count = 0;
            String token = "";
            do {
                var page = reader.list(null, true, token, STUCK_PER_READ, each -> access.mayRead(caller, each));
                count += page.transactions().stream()
                        .mapToInt(each -> each.stuck())
                        .sum();
                token = page.token();
            } while (!token.isEmpty());
            return count;
        });
        writeStuckBranches(stuck, out);
    }

    private static void writeStuckBranches(int count, PrometheusText out) {
        out.gauge("althing_transactions_stuck_branches", "Branches whose calls keep failing.")
                .sample(count);
    }

    @Override
    public void close() {
        workers.close();
        connections.forEach(Runnable::run);
    }
}
