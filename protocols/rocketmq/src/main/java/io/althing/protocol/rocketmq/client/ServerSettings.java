package io.althing.protocol.rocketmq.client;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.CustomizedBackoff;
import apache.rocketmq.v2.ExponentialBackoff;
import apache.rocketmq.v2.RetryPolicy;
import apache.rocketmq.v2.Settings;
import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.MessagingNames;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.read.ReadPermission;
import io.althing.protocol.rocketmq.wire.ResourceNames;
import io.althing.protocol.rocketmq.wire.StatusException;
import io.althing.protocol.rocketmq.wire.WireTimes;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.data.Limit;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// Completes the settings that a gRPC client sends with the values that the server decides, such as
/// retry policies and size limits.
public record ServerSettings(MessagingAccess access) {
    private static final int SEND_ATTEMPTS = 3;
    private static final int RECEIVE_BATCH_SIZE = 32;

    /// How long a receive request waits for messages, unless the client specifies another time.
    public static final int POLLING_MILLIS = 20_000;

    /// The longest time for which a consumer can hide a message from others: 12 hours.
    @Limit(of = "time for which a consumer hides a message", per = Limit.Per.REQUEST, unit = Limit.Unit.MILLISECONDS)
    public static final long INVISIBLE_MILLIS_MAX = 43_200_000;

    /// The longest retry delay of a new group. With delays that double up to this value, 16 retries
    /// take 107 minutes, close to RocketMQ's 106.
    private static final long RETRY_MILLIS_MAX = 900_000;

    private static final int DELIVERY_ATTEMPTS = 17;

    /// The maximum number of retry delays sent to a client. A group's delays stop growing after
    /// this many attempts, and clients repeat the last delay of the list.
    private static final int DELAYS_MAX = 31;

    CompletableFuture<Settings> complete(ClientCall client, Settings settings) {
        return switch (settings.getPubSubCase()) {
            case PUBLISHING -> CompletableFuture.completedFuture(publishing(settings));
            case SUBSCRIPTION -> {
                String name = ResourceNames.group(settings.getSubscription().getGroup());
                yield group(client, name).thenApply(group -> subscription(settings, group));
            }
            case PUBSUB_NOT_SET ->
                CompletableFuture.failedFuture(new StatusException(
                        Code.UNRECOGNIZED_CLIENT_TYPE, "the settings are neither of a producer nor of a consumer"));
        };
    }

    private static Settings publishing(Settings settings) {
        var builder = settings.toBuilder();
        builder.getPublishingBuilder().setMaxBodySize(Message.BODY_BYTES_MAX).setValidateMessageType(true);
        return builder.setBackoffPolicy(sendPolicy()).build();
    }

    private static Settings subscription(Settings settings, ConsumerGroup group) {
        var builder = settings.toBuilder();
        // Do not tell the client about ordering. The server already delivers one message of each message group at a
        // time, whereas an ordered client would process all messages serially, across groups.
        var subscription = builder.getSubscriptionBuilder().setFifo(false).setReceiveBatchSize(RECEIVE_BATCH_SIZE);
        if (!subscription.hasLongPollingTimeout()) {
            subscription.setLongPollingTimeout(WireTimes.duration(POLLING_MILLIS));
        }
        return builder.setBackoffPolicy(deliveryPolicy(group)).build();
    }

    /// Returns the retry policy of a group as an explicit list of delays, as RocketMQ does. With an
    /// exponential policy, the Python client retries every second, and the Node.js client reads
    /// seconds as milliseconds.
    private static RetryPolicy deliveryPolicy(ConsumerGroup group) {
        var delays = CustomizedBackoff.newBuilder();
        for (int attempt = 1; attempt <= Math.min(group.maxAttempts(), DELAYS_MAX); attempt++) {
            delays.addNext(WireTimes.duration(Math.min(group.delayMillis(attempt), INVISIBLE_MILLIS_MAX)));
        }
        return RetryPolicy.newBuilder()
                .setMaxAttempts(group.maxAttempts())
                .setCustomizedBackoff(delays)
                .build();
    }

    private static RetryPolicy sendPolicy() {
        return RetryPolicy.newBuilder()
                .setMaxAttempts(SEND_ATTEMPTS)
                .setExponentialBackoff(ExponentialBackoff.newBuilder()
                        .setInitial(WireTimes.duration(10))
                        .setMax(WireTimes.duration(1_000))
                        .setMultiplier(2))
                .build();
    }

    /// Returns a consumer group, and creates it if it does not exist. A group created here delivers
    /// each message group in order.
    public CompletableFuture<ConsumerGroup> group(ClientCall client, String name) {
        var key = MessagingNames.permissionOfGroup(name);
        if (!access.may(client.caller(), ReadPermission.of(key).or(ReadPermission.toWrite(key)))) {
            return CompletableFuture.failedFuture(RequestErrors.of(Failure.PERMISSION_DENIED));
        }
        return access.readOwnState(client.caller(), reader -> Optional.ofNullable(reader.group(name)))
                .thenCompose(found -> found.map(CompletableFuture::completedFuture)
                        .orElseGet(() -> create(
                                client, new ConsumerGroup(name, true, DELIVERY_ATTEMPTS, 1_000, RETRY_MILLIS_MAX))));
    }

    private CompletableFuture<ConsumerGroup> create(ClientCall client, ConsumerGroup group) {
        // Read the group afterwards, because another client may have created it with other settings.
        return access.send(client.caller(), new MessagingOperation.UseGroup(group))
                .handle((_, failure) -> failure)
                .thenCompose(failure -> access.read(
                                client.caller(), reader -> Optional.ofNullable(reader.group(group.name())))
                        .thenApply(found -> failure == null
                                ? found.orElse(group)
                                : found.orElseThrow(() -> new CompletionException(failure))));
    }
}
