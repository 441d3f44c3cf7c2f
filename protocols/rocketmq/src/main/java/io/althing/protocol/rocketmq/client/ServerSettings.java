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

/// Adds to the settings of a client what the server decides.
public final class ServerSettings {
    private static final int SEND_ATTEMPTS = 3;
    private static final int RECEIVE_BATCH_SIZE = 32;

    /// How long a request for messages waits, unless its client names another time.
    public static final int POLLING_MILLIS = 20_000;

    /// The longest time for which a consumer can hide a message from others: 12 hours.
    @Limit(of = "time for which a consumer hides a message", unit = Limit.Unit.MILLISECONDS)
    public static final long INVISIBLE_MILLIS_MAX = 43_200_000;

    /// RocketMQ retries 16 times within 106 minutes. Delays that double up to this one take 107.
    private static final long RETRY_MILLIS_MAX = 900_000;

    private static final int DELIVERY_ATTEMPTS = 17;

    /// Clients repeat the last delay of a list. Those of a group do not grow after so many.
    private static final int DELAYS_MAX = 31;

    private final MessagingAccess access;

    public ServerSettings(MessagingAccess access) {
        this.access = access;
    }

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
        // The server delivers one message of each message group at a time. A client that knew of the order would
        // process one message after the other, whatever their groups are.
        var subscription = builder.getSubscriptionBuilder().setFifo(false).setReceiveBatchSize(RECEIVE_BATCH_SIZE);
        if (!subscription.hasLongPollingTimeout()) {
            subscription.setLongPollingTimeout(WireTimes.duration(POLLING_MILLIS));
        }
        return builder.setBackoffPolicy(deliveryPolicy(group)).build();
    }

    /// Lists the delays, as RocketMQ does. If they are exponential, the client for Python retries every
    /// second, and that for Node.js reads seconds as milliseconds.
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

    /// Returns a group; one that is new keeps the order of message groups.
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
        return access.send(client.caller(), new MessagingOperation.SaveGroup(group, true))
                .handle((_, failure) -> failure)
                .thenCompose(failure -> failure == null
                        ? CompletableFuture.completedFuture(group)
                        : access.read(client.caller(), reader -> Optional.ofNullable(reader.group(group.name())))
                                // Another client has created it, or this one has no permission.
                                .thenApply(found -> found.orElseThrow(() -> new CompletionException(failure))));
    }
}
