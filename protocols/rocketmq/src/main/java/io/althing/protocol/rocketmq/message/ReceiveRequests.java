package io.althing.protocol.rocketmq.message;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.FilterExpression;
import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.SystemProperties;
import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.MessagingOperation.StopWaiting;
import io.althing.feature.messaging.state.MessagingOperation.Take;
import io.althing.feature.messaging.state.filter.MessageFilter;
import io.althing.feature.messaging.state.model.Delivery;
import io.althing.feature.messaging.state.model.MessagingNames;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.concurrent.Background;
import io.althing.platform.usage.UsageInterceptor;
import io.althing.protocol.rocketmq.client.ClientCall;
import io.althing.protocol.rocketmq.client.ClientSessions;
import io.althing.protocol.rocketmq.client.ConnectedClient;
import io.althing.protocol.rocketmq.client.ServerSettings;
import io.althing.protocol.rocketmq.wire.CountedFailures;
import io.althing.protocol.rocketmq.wire.MessageCodec;
import io.althing.protocol.rocketmq.wire.ResourceNames;
import io.althing.protocol.rocketmq.wire.StatusException;
import io.althing.protocol.rocketmq.wire.Statuses;
import io.althing.protocol.rocketmq.wire.WireTimes;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import io.althing.store.memory.MemoryLease;
import io.althing.store.memory.MemoryPool;
import io.althing.store.module.ClusterTime;
import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Handles receive requests, which deliver messages to consumers. If there are no messages, a
/// request waits for them.
public record ReceiveRequests(
        MessagingAccess access,
        ClientSessions sessions,
        ServerSettings settings,
        MemoryPool responseMemory,
        CountedFailures failures) {
    /// The limit for the size of the messages in one response.
    private static final int BYTES_MAX = 2 << 20;

    /// The maximum number of messages in one response, which is the same as in RocketMQ.
    @Limit(of = "messages in one response", per = Limit.Per.REQUEST, beyond = "the response is shorter")
    private static final int MESSAGES_MAX = 32;

    /// How long a push consumer can keep a message while it is connected.
    private static final long PUSH_MILLIS_MAX = Duration.ofHours(3).toMillis();

    @Limit(
            of = "wait for messages in one call",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.MILLISECONDS,
            beyond = "the call returns earlier")
    private static final long POLLING_MILLIS_MAX = Duration.ofMinutes(1).toMillis();

    /// How long before the request's deadline the wait ends, so that the response arrives in time.
    private static final long DEADLINE_MARGIN_MILLIS = 500;

    /// Serves a receive request, and completes the call on success and on failure. Call this in the
    /// gRPC handler itself.
    public void receive(
            ClientCall client, ReceiveMessageRequest request, ServerCallStreamObserver<ReceiveMessageResponse> call) {
        String topic = ResourceNames.topic(request.getMessageQueue().getTopic());
        String group = ResourceNames.group(request.getGroup());
        RequestActivity activity = UsageInterceptor.currentActivity();
        // RocketMQ's clients do not name their application, so the group stands for it.
        activity.client().application(group);
        activity.polls(NameKind.TOPIC, Bytes.utf8(topic), false);
        activity.polls(NameKind.GROUP, Bytes.utf8(group), false);
        var abandoned = new CompletableFuture<Void>();
        var memory = responseMemory.open(client.caller());
        long waitMillis = waitMillis(request);
        // A client's group is created when its settings arrive. Without a session, create the group here.
        var ready = sessions.find(client) == null
                ? settings.group(client, group).thenAccept(_ -> {})
                : CompletableFuture.<Void>completedFuture(null);
        var taken = ready.thenCompose(_ -> request.getAutoRenew()
                ? sessions.await(client)
                        .thenCompose(
                                session -> takePushed(client, session, request, topic, group, waitMillis, abandoned))
                : access.take(
                        client.caller(),
                        take(request, topic, group, invisibleMillis(request), 0),
                        waitMillis,
                        abandoned));
        call.setOnCloseHandler(memory::close);
        call.setOnCancelHandler(() -> {
            memory.close();
            abandoned.complete(null);
            Background.logFailure(taken.thenAccept(delivery -> {
                if (delivery != null) {
                    Background.logFailure(
                            access.consumers().giveBack(client.caller(), new StopWaiting(topic, group, delivery.id())));
                }
            }));
        });
        Consumer<Throwable> refusals = UsageInterceptor.refusalListener();
        taken.thenAccept(delivery -> respond(request, delivery, memory, call)).exceptionally(failure -> {
            refusals.accept(failure);
            respond(failures.statusOf(failure, activity), call);
            return null;
        });
    }

    private CompletableFuture<@Nullable Delivery> takePushed(
            ClientCall client,
            ConnectedClient session,
            ReceiveMessageRequest request,
            String topic,
            String group,
            long waitMillis,
            CompletableFuture<?> abandoned) {
        MessagingNames.checkText("attempt id", request.getAttemptId(), MessagingNames.LENGTH_MAX);
        var lost = session.lostDelivery(topic, request.getAttemptId());
        var ready = lost == null
                ? CompletableFuture.completedFuture(null)
                : access.consumers().giveBack(client.caller(), new StopWaiting(topic, group, lost));
        return ready.thenCompose(_ -> session.lease())
                .thenCompose(lease -> access.take(
                        client.caller(), take(request, topic, group, PUSH_MILLIS_MAX, lease), waitMillis, abandoned))
                .thenApply(delivery -> {
                    if (delivery != null) {
                        session.delivered(topic, request.getAttemptId(), delivery.id());
                    }
                    return delivery;
                });
    }

    private static Take take(ReceiveMessageRequest request, String topic, String group, long millis, long lease) {
        int count = Math.clamp(request.getBatchSize(), 1, MESSAGES_MAX);
        String filter = filter(request.getFilterExpression());
        return new Take(topic, group, filter, count, BYTES_MAX, millis, false, lease, lease != 0);
    }

    /// Converts a RocketMQ filter to the syntax of [MessageFilter]. Empty tags are dropped, as in
    /// RocketMQ. A tag that starts with `sql:` gets a leading space, so that it is not parsed as a
    /// condition.
    static String filter(FilterExpression filter) {
        return filter.getType() == FilterType.SQL
                ? MessageFilter.SQL + filter.getExpression()
                : Stream.of(filter.getExpression().split("\\|\\|"))
                        .filter(tag -> !tag.isBlank())
                        .map(tag -> tag.startsWith(MessageFilter.SQL) ? " " + tag : tag)
                        .collect(Collectors.joining("||"));
    }

    private static long invisibleMillis(ReceiveMessageRequest request) {
        return checkInvisibleMillis(WireTimes.millis(request.getInvisibleDuration()), 1);
    }

    static long checkInvisibleMillis(long millis, long millisMin) {
        if (millis < millisMin || millis > ServerSettings.INVISIBLE_MILLIS_MAX) {
            throw new StatusException(
                    Code.ILLEGAL_INVISIBLE_TIME,
                    "messages can be invisible for " + millisMin + " ms to 12 h, not " + millis + " ms");
        }
        return millis;
    }

    private static long waitMillis(ReceiveMessageRequest request) {
        // Early clients do not send this field. Without a default wait, they would poll in a tight loop.
        long millis = request.hasLongPollingTimeout()
                ? Math.clamp(WireTimes.millis(request.getLongPollingTimeout()), 0, POLLING_MILLIS_MAX)
                : ServerSettings.POLLING_MILLIS;
        var deadline = Context.current().getDeadline();
        return deadline == null
                ? millis
                : Math.clamp(deadline.timeRemaining(TimeUnit.MILLISECONDS) - DEADLINE_MARGIN_MILLIS, 0, millis);
    }

    private void respond(
            ReceiveMessageRequest request,
            @Nullable Delivery delivery,
            MemoryLease memory,
            ServerCallStreamObserver<ReceiveMessageResponse> call) {
        if (delivery == null) {
            respond(Statuses.of(Code.MESSAGE_NOT_FOUND, "there are no messages now"), call);
            return;
        }
        memory.resize(delivery.messages().stream()
                .mapToLong(received -> received.message().message().sizeBytes())
                .sum());
        call.onNext(ReceiveMessageResponse.newBuilder().setStatus(Statuses.OK).build());
        ClusterTime now = access.time();
        for (Delivery.Received received : delivery.messages()) {
            call.onNext(ReceiveMessageResponse.newBuilder()
                    .setMessage(message(request, delivery, received, now.millis()))
                    .build());
        }
        call.onNext(ReceiveMessageResponse.newBuilder()
                .setDeliveryTimestamp(WireTimes.timestamp(now.dates().millis()))
                .build());
        call.onCompleted();
    }

    private static apache.rocketmq.v2.Message message(
            ReceiveMessageRequest request, Delivery delivery, Delivery.Received received, long now) {
        var stored = received.message();
        var system = SystemProperties.newBuilder()
                .setReceiptHandle(delivery.handle(received).toString())
                .setDeliveryAttempt(received.attempt())
                .setInvisibleDuration(WireTimes.duration(Math.max(0, delivery.expiresMillis() - now)))
                .setQueueId(stored.position().queue())
                .setQueueOffset(stored.position().offset())
                .setStoreTimestamp(WireTimes.timestamp(stored.storedMillis()));
        return MessageCodec.write(request.getMessageQueue().getTopic(), stored.message(), system);
    }

    private static void respond(Status status, ServerCallStreamObserver<ReceiveMessageResponse> call) {
        call.onNext(ReceiveMessageResponse.newBuilder().setStatus(status).build());
        call.onCompleted();
    }
}
