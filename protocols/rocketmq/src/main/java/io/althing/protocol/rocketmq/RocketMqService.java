package io.althing.protocol.rocketmq;

import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.AckMessageResponse;
import apache.rocketmq.v2.ChangeInvisibleDurationRequest;
import apache.rocketmq.v2.ChangeInvisibleDurationResponse;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.EndTransactionRequest;
import apache.rocketmq.v2.EndTransactionResponse;
import apache.rocketmq.v2.ForwardMessageToDeadLetterQueueRequest;
import apache.rocketmq.v2.ForwardMessageToDeadLetterQueueResponse;
import apache.rocketmq.v2.GetOffsetRequest;
import apache.rocketmq.v2.GetOffsetResponse;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.HeartbeatResponse;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.NotifyClientTerminationRequest;
import apache.rocketmq.v2.NotifyClientTerminationResponse;
import apache.rocketmq.v2.PullMessageRequest;
import apache.rocketmq.v2.PullMessageResponse;
import apache.rocketmq.v2.QueryAssignmentRequest;
import apache.rocketmq.v2.QueryAssignmentResponse;
import apache.rocketmq.v2.QueryOffsetRequest;
import apache.rocketmq.v2.QueryOffsetResponse;
import apache.rocketmq.v2.QueryRouteRequest;
import apache.rocketmq.v2.QueryRouteResponse;
import apache.rocketmq.v2.RecallMessageRequest;
import apache.rocketmq.v2.RecallMessageResponse;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SendMessageResponse;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.SyncLiteSubscriptionRequest;
import apache.rocketmq.v2.SyncLiteSubscriptionResponse;
import apache.rocketmq.v2.TelemetryCommand;
import apache.rocketmq.v2.UpdateOffsetRequest;
import apache.rocketmq.v2.UpdateOffsetResponse;
import com.google.protobuf.Message;
import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.concurrent.Background;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.usage.UsageInterceptor;
import io.althing.protocol.rocketmq.client.ClientCall;
import io.althing.protocol.rocketmq.client.ClientSessions;
import io.althing.protocol.rocketmq.client.RocketMqAuthenticator;
import io.althing.protocol.rocketmq.client.ServerSettings;
import io.althing.protocol.rocketmq.message.DeliveryRequests;
import io.althing.protocol.rocketmq.message.OffsetRequests;
import io.althing.protocol.rocketmq.message.PullRequests;
import io.althing.protocol.rocketmq.message.ReceiveRequests;
import io.althing.protocol.rocketmq.message.SendRequests;
import io.althing.protocol.rocketmq.message.TopicRoutes;
import io.althing.protocol.rocketmq.wire.CountedFailures;
import io.althing.protocol.rocketmq.wire.ResourceNames;
import io.althing.protocol.rocketmq.wire.StatusException;
import io.althing.protocol.rocketmq.wire.Statuses;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/// Implements the gRPC service of RocketMQ 5 by passing each call to its handler. Errors are
/// reported in the `status` field of the response, and gRPC's own status is always OK.
final class RocketMqService extends MessagingServiceGrpc.MessagingServiceImplBase {
    private final RocketMqAuthenticator authenticator;
    private final ClientSessions sessions;
    private final TopicRoutes routes;
    private final SendRequests sending;
    private final ReceiveRequests receiving;
    private final DeliveryRequests deliveries;
    private final PullRequests pulling;
    private final OffsetRequests offsets;
    private final CountedFailures failures;
    private final LongAdder requests = new LongAdder();

    RocketMqService(ProtocolContext context, ClientSessions sessions, CountedFailures failures, boolean createsTopics) {
        var access = MessagingAccess.of(context);
        var settings = new ServerSettings(access);
        this.authenticator = new RocketMqAuthenticator(
                context.member(),
                context.authentication("rocketmq"),
                context.member().majorityClock());
        this.sessions = sessions;
        this.routes = new TopicRoutes(access, createsTopics);
        this.sending = new SendRequests(access, sessions, context.member()::clockStatus);
        this.receiving = new ReceiveRequests(access, sessions, settings, context.responseMemory(), failures);
        this.deliveries = new DeliveryRequests(access, sessions);
        this.pulling = new PullRequests(context, access, failures);
        this.offsets = new OffsetRequests(access, settings);
        this.failures = failures;
    }

    long requests() {
        return requests.sum();
    }

    /// Authenticates a unary call, runs its handler, and sends the response.
    ///
    /// @param empty an empty response, which carries the error status if the request fails
    private <Q, R extends Message> void respond(
            Q request, StreamObserver<R> call, BiFunction<ClientCall, Q, CompletableFuture<R>> response, R empty) {
        requests.increment();
        // Without a cancel handler, responding to a client that has just disconnected would throw.
        ((ServerCallStreamObserver<R>) call).setOnCancelHandler(() -> {});
        RequestActivity activity = UsageInterceptor.currentActivity();
        CompletableFuture<R> result;
        try {
            result = response.apply(authenticator.current(), request);
        } catch (RuntimeException e) {
            result = CompletableFuture.failedFuture(e);
        }
        Consumer<Throwable> refusals = UsageInterceptor.refusalListener();
        Background.logFailure(result.exceptionally(failure -> {
                    refusals.accept(failure);
                    return withStatus(empty, failures.statusOf(failure, activity));
                })
                .thenAccept(each -> UnaryResponses.complete(call, each)));
    }

    /// Returns a copy of the response with its `status` field set. Every response type has this
    /// field.
    @SuppressWarnings("unchecked") // the builder makes messages of the same type
    private static <R extends Message> R withStatus(R response, Status status) {
        var field = response.getDescriptorForType().findFieldByName("status");
        return (R) response.toBuilder().setField(field, status).build();
    }

    @Override
    public void queryRoute(QueryRouteRequest request, StreamObserver<QueryRouteResponse> call) {
        respond(request, call, routes::route, QueryRouteResponse.getDefaultInstance());
    }

    @Override
    public void queryAssignment(QueryAssignmentRequest request, StreamObserver<QueryAssignmentResponse> call) {
        respond(request, call, routes::assignment, QueryAssignmentResponse.getDefaultInstance());
    }

    @Override
    public void sendMessage(SendMessageRequest request, StreamObserver<SendMessageResponse> call) {
        var address = ClientCall.currentAddress();
        respond(
                request,
                call,
                (client, given) -> {
                    given.getMessagesList().stream()
                            .map(message -> ResourceNames.topic(message.getTopic()))
                            .distinct()
                            .forEach(topic -> UsageInterceptor.currentActivity().write(NameKind.TOPIC, topic));
                    return sending.send(client, address, given);
                },
                SendMessageResponse.getDefaultInstance());
    }

    @Override
    public void endTransaction(EndTransactionRequest request, StreamObserver<EndTransactionResponse> call) {
        respond(request, call, sending::endTransaction, EndTransactionResponse.getDefaultInstance());
    }

    @Override
    public void recallMessage(RecallMessageRequest request, StreamObserver<RecallMessageResponse> call) {
        respond(request, call, sending::recall, RecallMessageResponse.getDefaultInstance());
    }

    @Override
    public void ackMessage(AckMessageRequest request, StreamObserver<AckMessageResponse> call) {
        respond(request, call, deliveries::acknowledge, AckMessageResponse.getDefaultInstance());
    }

    @Override
    public void changeInvisibleDuration(
            ChangeInvisibleDurationRequest request, StreamObserver<ChangeInvisibleDurationResponse> call) {
        respond(
                request,
                call,
                deliveries::changeInvisibleDuration,
                ChangeInvisibleDurationResponse.getDefaultInstance());
    }

    @Override
    public void forwardMessageToDeadLetterQueue(
            ForwardMessageToDeadLetterQueueRequest request,
            StreamObserver<ForwardMessageToDeadLetterQueueResponse> call) {
        respond(request, call, deliveries::giveUp, ForwardMessageToDeadLetterQueueResponse.getDefaultInstance());
    }

    @Override
    public void updateOffset(UpdateOffsetRequest request, StreamObserver<UpdateOffsetResponse> call) {
        respond(request, call, offsets::update, UpdateOffsetResponse.getDefaultInstance());
    }

    @Override
    public void getOffset(GetOffsetRequest request, StreamObserver<GetOffsetResponse> call) {
        respond(request, call, offsets::get, GetOffsetResponse.getDefaultInstance());
    }

    @Override
    public void queryOffset(QueryOffsetRequest request, StreamObserver<QueryOffsetResponse> call) {
        respond(request, call, offsets::query, QueryOffsetResponse.getDefaultInstance());
    }

    @Override
    public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> call) {
        UsageInterceptor.currentMeter().markRenewal();
        respond(request, call, this::heartbeat, HeartbeatResponse.getDefaultInstance());
    }

    @Override
    public void notifyClientTermination(
            NotifyClientTerminationRequest request, StreamObserver<NotifyClientTerminationResponse> call) {
        respond(request, call, this::terminate, NotifyClientTerminationResponse.getDefaultInstance());
    }

    @Override
    public void syncLiteSubscription(
            SyncLiteSubscriptionRequest request, StreamObserver<SyncLiteSubscriptionResponse> call) {
        respond(request, call, RocketMqService::refuseLiteTopics, SyncLiteSubscriptionResponse.getDefaultInstance());
    }

    private static CompletableFuture<SyncLiteSubscriptionResponse> refuseLiteTopics(
            ClientCall client, SyncLiteSubscriptionRequest request) {
        throw new StatusException(Code.UNSUPPORTED, "lite topics are not supported: use an ordinary topic");
    }

    /// Answers a heartbeat. An unknown client gets an error, which makes it send its settings
    /// again.
    private CompletableFuture<HeartbeatResponse> heartbeat(ClientCall client, HeartbeatRequest request) {
        if (sessions.find(client) == null) {
            throw new StatusException(Code.UNRECOGNIZED_CLIENT_TYPE, "the client has not sent its settings");
        }
        return CompletableFuture.completedFuture(
                HeartbeatResponse.newBuilder().setStatus(Statuses.OK).build());
    }

    private CompletableFuture<NotifyClientTerminationResponse> terminate(
            ClientCall client, NotifyClientTerminationRequest request) {
        sessions.terminate(client);
        return CompletableFuture.completedFuture(NotifyClientTerminationResponse.newBuilder()
                .setStatus(Statuses.OK)
                .build());
    }

    @Override
    public void receiveMessage(ReceiveMessageRequest request, StreamObserver<ReceiveMessageResponse> call) {
        requests.increment();
        try {
            receiving.receive(
                    authenticator.current(), request, (ServerCallStreamObserver<ReceiveMessageResponse>) call);
        } catch (RuntimeException e) {
            UsageInterceptor.refusalListener().accept(e);
            UnaryResponses.complete(
                    call,
                    withStatus(
                            ReceiveMessageResponse.getDefaultInstance(),
                            failures.statusOf(e, UsageInterceptor.currentActivity())));
        }
    }

    @Override
    public void pullMessage(PullMessageRequest request, StreamObserver<PullMessageResponse> call) {
        requests.increment();
        try {
            pulling.pull(authenticator.current(), request, (ServerCallStreamObserver<PullMessageResponse>) call);
        } catch (RuntimeException e) {
            UsageInterceptor.refusalListener().accept(e);
            UnaryResponses.complete(
                    call,
                    withStatus(
                            PullMessageResponse.getDefaultInstance(),
                            failures.statusOf(e, UsageInterceptor.currentActivity())));
        }
    }

    @Override
    public StreamObserver<TelemetryCommand> telemetry(StreamObserver<TelemetryCommand> call) {
        requests.increment();
        UsageInterceptor.currentMeter().markRenewal();
        try {
            return sessions.open(authenticator.current(), call);
        } catch (StatusException e) {
            Status status = failures.statusOf(e, UsageInterceptor.currentActivity());
            call.onNext(TelemetryCommand.newBuilder().setStatus(status).build());
            call.onCompleted();
            return new IgnoredCommands();
        }
    }

    private static final class IgnoredCommands implements StreamObserver<TelemetryCommand> {
        @Override
        public void onNext(TelemetryCommand command) {}

        @Override
        public void onError(Throwable cause) {}

        @Override
        public void onCompleted() {}
    }
}
