package io.althing.feature.messaging.service.nativeapi;

import static io.althing.platform.authentication.AuthenticationInterceptor.respondToCaller;

import io.althing.api.v1.CancelScheduledRequest;
import io.althing.api.v1.CommitRequest;
import io.althing.api.v1.CommitResponse;
import io.althing.api.v1.ConsumeRequest;
import io.althing.api.v1.ConsumeResponse;
import io.althing.api.v1.DeadLettersResponse;
import io.althing.api.v1.DeleteGroupRequest;
import io.althing.api.v1.DeleteTopicRequest;
import io.althing.api.v1.DiscardDeadLettersRequest;
import io.althing.api.v1.ExtendRequest;
import io.althing.api.v1.ExtendResponse;
import io.althing.api.v1.FetchRequest;
import io.althing.api.v1.FetchResponse;
import io.althing.api.v1.FindMessagesRequest;
import io.althing.api.v1.FindMessagesResponse;
import io.althing.api.v1.ListGroupsRequest;
import io.althing.api.v1.ListGroupsResponse;
import io.althing.api.v1.ListScheduledRequest;
import io.althing.api.v1.ListScheduledResponse;
import io.althing.api.v1.ListTopicsRequest;
import io.althing.api.v1.ListTopicsResponse;
import io.althing.api.v1.MessagePosition;
import io.althing.api.v1.MessagingChangeResponse;
import io.althing.api.v1.MessagingGrpc;
import io.althing.api.v1.PublishRequest;
import io.althing.api.v1.PublishResponse;
import io.althing.api.v1.ReplayDeadLettersRequest;
import io.althing.api.v1.ReplayDeadLettersResponse;
import io.althing.api.v1.ReplaySelectedRequest;
import io.althing.api.v1.SaveGroupRequest;
import io.althing.api.v1.SaveTopicRequest;
import io.althing.api.v1.SeekRequest;
import io.althing.api.v1.SettleRequest;
import io.althing.api.v1.SettleResponse;
import io.althing.api.v1.Settlement;
import io.althing.api.v1.TakeRequest;
import io.althing.api.v1.TakeResponse;
import io.althing.api.v1.TraceMessageRequest;
import io.althing.api.v1.TraceMessageResponse;
import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingOperation.Take;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.feature.messaging.state.MessagingResponse;
import io.althing.feature.messaging.state.MessagingResponse.Acknowledged;
import io.althing.feature.messaging.state.MessagingResponse.Discarded;
import io.althing.feature.messaging.state.MessagingResponse.Extended;
import io.althing.feature.messaging.state.MessagingResponse.Published;
import io.althing.feature.messaging.state.MessagingResponse.Replayed;
import io.althing.feature.messaging.state.MessagingResponse.Saved;
import io.althing.feature.messaging.state.model.Handle;
import io.althing.node.metrics.WaitingCallMetrics;
import io.althing.platform.ProtocolContext;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.RequiredField;
import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.read.ReadPermission;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.FeatureLevel;
import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Implements the gRPC service `althing.v1.Messaging`.
public final class MessagingService extends MessagingGrpc.MessagingImplBase implements MetricsSource, AutoCloseable {
    private static final int PROGRESS_SECONDS = 2;
    private static final int MESSAGES = 32;
    private static final int BYTES = 4 << 20;
    private static final long EXPIRES_MILLIS = 30_000;

    private static final int REPLAYED = 100;

    private final ProtocolContext context;
    private final MessagingAccess access;
    private final Set<ConsumerStream> consumers = ConcurrentHashMap.newKeySet();
    private final WaitingCallMetrics fetches = new WaitingCallMetrics();
    private final ScheduledFuture<?> progress;

    public MessagingService(ProtocolContext context) {
        this.context = context;
        this.access = MessagingAccess.of(context);
        context.waitingCalls().register("fetch", fetches);
        this.progress = context.timers()
                .scheduleAtFixedRate(
                        () -> consumers.forEach(ConsumerStream::sendProgress),
                        PROGRESS_SECONDS,
                        PROGRESS_SECONDS,
                        TimeUnit.SECONDS);
    }

    /// Executes the operations of a call that returns only a revision and whether something was
    /// created.
    ///
    /// @param operation builds the operations from the request, and throws if the request is not
    ///     valid
    private void change(StreamObserver<MessagingChangeResponse> call, Supplier<MessagingOperation[]> operation) {
        respondToCaller(
                call,
                caller -> access.send(caller, operation.get())
                        .thenApply(results -> MessagingChangeResponse.newBuilder()
                                .setCreated(results.contains(new Saved(true)))
                                .setRevision(context.member().store().revision())
                                .build()));
    }

    private static MessagingOperation[] one(MessagingOperation operation) {
        return new MessagingOperation[] {operation};
    }

    @Override
    public void saveTopic(SaveTopicRequest request, StreamObserver<MessagingChangeResponse> call) {
        change(
                call,
                () -> one(new MessagingOperation.SaveTopic(
                        MessagingMessages.topic(request.getTopic()), request.getOnlyNew())));
    }

    @Override
    public void deleteTopic(DeleteTopicRequest request, StreamObserver<MessagingChangeResponse> call) {
        change(call, () -> one(new MessagingOperation.DeleteTopic(request.getTopic())));
    }

    @Override
    public void saveGroup(SaveGroupRequest request, StreamObserver<MessagingChangeResponse> call) {
        change(
                call,
                () -> one(new MessagingOperation.SaveGroup(
                        MessagingMessages.group(request.getGroup()), request.getOnlyNew())));
    }

    @Override
    public void deleteGroup(DeleteGroupRequest request, StreamObserver<MessagingChangeResponse> call) {
        change(call, () -> one(new MessagingOperation.DeleteGroup(request.getGroup())));
    }

    @Override
    public void listTopics(ListTopicsRequest request, StreamObserver<ListTopicsResponse> call) {
        var permission =
                request.getTopic().isEmpty() ? ReadPermission.ANY_USER : MessagingAccess.toRead(request.getTopic());
        respondToCaller(
                call,
                caller -> access.read(
                        caller, permission, reader -> new MessagingListing(access, reader, caller).topics(request)));
    }

    @Override
    public void listGroups(ListGroupsRequest request, StreamObserver<ListGroupsResponse> call) {
        respondToCaller(
                call,
                caller -> access.read(caller, reader -> new MessagingListing(access, reader, caller).groups(request)));
    }

    @Override
    public void publish(PublishRequest request, StreamObserver<PublishResponse> call) {
        respondToCaller(call, caller -> {
            var publish =
                    MessagingMessages.publish(caller, request, context.member().clockStatus());
            boolean hasReceipts = context.member().store().membership().featureLevel() >= FeatureLevel.SECOND;
            var identity = hasReceipts ? RequestIdentities.of(caller, request) : null;
            return access.send(caller, new MessagingRequest(List.of(publish), identity))
                    .thenApply(done -> response(request, publish.deliverAtMillis(), done));
        });
    }

    /// @param dueMillis the delivery time of this attempt, by the cluster's time
    private PublishResponse response(PublishRequest request, long dueMillis, MessagingResponse done) {
        var published = (Published) done.results().getFirst();
        long storedMillis = MessagingMessages.orDefault(published.deliverAtMillis(), dueMillis);
        return PublishResponse.newBuilder()
                .setRevision(MessagingMessages.orDefault(
                        done.revision(), context.member().store().revision()))
                .addAllPositions(published.positions().stream()
                        .map(MessagingMessages::wire)
                        .toList())
                .setScheduled(published.scheduled())
                .setDeliverAtMillis(storedMillis == request.getDeliverAtMillis() ? 0 : storedMillis)
                .setRepeated(published.isRepeated())
                .build();
    }

    @Override
    public void listScheduled(ListScheduledRequest request, StreamObserver<ListScheduledResponse> call) {
        respondToCaller(
                call,
                caller -> access.read(
                        caller,
                        MessagingAccess.toRead(request.getTopic()),
                        reader -> new MessagingListing(access, reader, caller).scheduled(request)));
    }

    @Override
    public void cancelScheduled(CancelScheduledRequest request, StreamObserver<MessagingChangeResponse> call) {
        change(
                call,
                () -> one(
                        new MessagingOperation.CancelScheduled(request.getDeliverAtMillis(), request.getScheduled())));
    }

    @Override
    public void commit(CommitRequest request, StreamObserver<CommitResponse> call) {
        respondToCaller(call, caller -> CommitCall.serve(context, caller, request));
    }

    @Override
    public StreamObserver<ConsumeRequest> consume(StreamObserver<ConsumeResponse> call) {
        var stream = new ConsumerStream(
                access,
                context.timers(),
                context.responseMemory().open(AuthenticationInterceptor.currentCaller()),
                AuthenticationInterceptor.currentCaller(),
                (ServerCallStreamObserver<ConsumeResponse>) call,
                consumers::remove);
        consumers.add(stream);
        return stream;
    }

    @Override
    public void take(TakeRequest request, StreamObserver<TakeResponse> call) {
        var abandoned = new CompletableFuture<Void>();
        Context.current().addListener(_ -> abandoned.complete(null), Runnable::run);
        respondToCaller(call, caller -> {
            var take = new Take(
                    request.getTopic(),
                    request.getGroup(),
                    request.getFilter(),
                    request.getMaxMessages() == 0 ? MESSAGES : request.getMaxMessages(),
                    request.getMaxBytes() == 0 ? BYTES : Math.min(request.getMaxBytes(), BYTES),
                    MessagingMessages.expiresAfterMillis(request.getExpiresAfterMillis(), EXPIRES_MILLIS),
                    false,
                    0,
                    false);
            int waitMillis = Math.min(request.getWaitMillis(), FetchCall.WAIT_MILLIS_MAX);
            return access.take(caller, access.hasNativeRules() ? take.asNative(0) : take, waitMillis, abandoned)
                    .thenApply(delivery -> delivery == null
                            ? TakeResponse.getDefaultInstance()
                            : TakeResponse.newBuilder()
                                    .addAllMessages(MessagingMessages.wire(
                                            delivery, context.member().time()))
                                    .build());
        });
    }

    @Override
    public void settle(SettleRequest request, StreamObserver<SettleResponse> call) {
        respondToCaller(call, caller -> {
            var operations = request.getSettleList().stream()
                    .map(each -> MessagingMessages.settle(
                            request.getTopic(),
                            request.getGroup(),
                            MessagingMessages.outcome(each),
                            MessagingMessages.delayMillis(each, access.hasNativeRules()),
                            each.getHandlesList().stream().map(Handle::parse).toList(),
                            access.reports(each.getHandlesCount(), each.getError(), each.getConsumer())))
                    .toArray(MessagingOperation[]::new);
            return access.send(caller, operations).thenApply(results -> {
                var response = SettleResponse.newBuilder()
                        .setRevision(context.member().store().revision());
                for (int i = 0; i < results.size(); i++) {
                    addExpired(response, request.getSettle(i), ((Acknowledged) results.get(i)).known());
                }
                return response.build();
            });
        });
    }

    private static void addExpired(SettleResponse.Builder response, Settlement settlement, List<Boolean> known) {
        for (int i = 0; i < known.size(); i++) {
            if (!known.get(i)) {
                response.addExpired(settlement.getHandles(i));
            }
        }
    }

    @Override
    public void extend(ExtendRequest request, StreamObserver<ExtendResponse> call) {
        respondToCaller(call, caller -> {
            var extend = new MessagingOperation.Extend(
                    request.getTopic(),
                    request.getGroup(),
                    Handle.parse(request.getHandle()),
                    MessagingMessages.expiresAfterMillis(request.getExpiresAfterMillis(), EXPIRES_MILLIS));
            return access.send(caller, Extended.class, extend)
                    .thenApply(extended -> ExtendResponse.newBuilder()
                            .setHandle(extended.handle().toString())
                            .setExpiresMillis(context.member()
                                    .time()
                                    .dateOf(extended.handle().expiresMillis()))
                            .build());
        });
    }

    @Override
    public void fetch(FetchRequest request, StreamObserver<FetchResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        var waiting = context.waitingCalls().movable(call, fetches);
        new FetchCall(access, caller, request, waiting).start();
    }

    @Override
    public void find(FindMessagesRequest request, StreamObserver<FindMessagesResponse> call) {
        respondToCaller(call, caller -> {
            var query = MessagingMessages.query(request);
            return access.read(
                    caller,
                    MessagingAccess.toRead(request.getTopic()),
                    reader -> MessagingListing.found(reader, request, query));
        });
    }

    @Override
    public void seek(SeekRequest request, StreamObserver<MessagingChangeResponse> call) {
        change(call, () -> {
            if (request.getOffsetsCount() == 0) {
                RequiredField.check(
                        request.hasTimeMillis(),
                        "time_millis",
                        "a time, 0 for the oldest message or -1 for those to come; or send `offsets`");
                long millis = request.getTimeMillis() < 0 ? Long.MAX_VALUE : request.getTimeMillis();
                return one(new MessagingOperation.SeekTime(request.getTopic(), request.getGroup(), millis));
            }
            return request.getOffsetsList().stream()
                    .map(each -> seek(request, each))
                    .toArray(MessagingOperation[]::new);
        });
    }

    private static MessagingOperation seek(SeekRequest request, MessagePosition to) {
        return new MessagingOperation.SeekOffset(request.getTopic(), request.getGroup(), to.getQueue(), to.getOffset());
    }

    @Override
    public void replayDeadLetters(ReplayDeadLettersRequest request, StreamObserver<ReplayDeadLettersResponse> call) {
        respondToCaller(call, caller -> {
            var replay = new MessagingOperation.ReplayDeadLetters(
                    request.getTopic(),
                    request.getGroup(),
                    request.getFromOffset(),
                    request.getMaxMessages() == 0 ? REPLAYED : request.getMaxMessages());
            return access.send(caller, Replayed.class, replay)
                    .thenApply(replayed -> ReplayDeadLettersResponse.newBuilder()
                            .setCount(replayed.count())
                            .setNextOffset(replayed.nextOffset())
                            .build());
        });
    }

    @Override
    public void replaySelected(ReplaySelectedRequest request, StreamObserver<DeadLettersResponse> call) {
        var replay =
                new MessagingOperation.ReplaySelected(request.getTopic(), request.getGroup(), request.getOffsetsList());
        respondToCaller(
                call, caller -> access.send(caller, Replayed.class, replay).thenApply(done -> counted(done.count())));
    }

    @Override
    public void discardDeadLetters(DiscardDeadLettersRequest request, StreamObserver<DeadLettersResponse> call) {
        var discard = new MessagingOperation.DiscardDeadLetters(
                request.getGroup(), request.getOffsetsList(), request.getBeforeOffset());
        respondToCaller(
                call, caller -> access.send(caller, Discarded.class, discard).thenApply(done -> counted(done.count())));
    }

    private static DeadLettersResponse counted(int count) {
        return DeadLettersResponse.newBuilder().setCount(count).build();
    }

    @Override
    public void trace(TraceMessageRequest request, StreamObserver<TraceMessageResponse> call) {
        respondToCaller(
                call,
                caller -> access.read(
                        caller,
                        MessagingAccess.toRead(request.getTopic()),
                        reader -> MessageTrace.of(
                                reader, request, new MessagingListing(access, reader, caller)::mayUse)));
    }

    @Override
    public void writeMetrics(PrometheusText out) {
        out.gauge("althing_message_consumers", "Consumers that are connected to this member over the native API.")
                .sample(consumers.size());
    }

    /// Ends all consumer streams before the member stops, so that the consumers continue at another
    /// member.
    public void drain() {
        consumers.forEach(each -> each.fail(RequestErrors.serverStopped()));
    }

    @Override
    public void close() {
        drain();
        progress.cancel(false);
    }
}
