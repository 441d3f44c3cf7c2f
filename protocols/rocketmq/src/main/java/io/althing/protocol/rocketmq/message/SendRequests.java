package io.althing.protocol.rocketmq.message;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Encoding;
import apache.rocketmq.v2.EndTransactionRequest;
import apache.rocketmq.v2.EndTransactionResponse;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.RecallMessageRequest;
import apache.rocketmq.v2.RecallMessageResponse;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SendMessageResponse;
import apache.rocketmq.v2.SendResultEntry;
import apache.rocketmq.v2.SystemProperties;
import apache.rocketmq.v2.TransactionResolution;
import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingOperation.Prepare;
import io.althing.feature.messaging.state.MessagingOperation.Publish;
import io.althing.feature.messaging.state.MessagingResponse.Published;
import io.althing.feature.messaging.state.MessagingResponse.Result;
import io.althing.feature.messaging.state.model.Message;
import io.althing.node.ClockStatus;
import io.althing.platform.expansion.Expansion;
import io.althing.platform.read.ReadPermission;
import io.althing.protocol.rocketmq.client.ClientCall;
import io.althing.protocol.rocketmq.client.ClientSessions;
import io.althing.protocol.rocketmq.wire.BornAddress;
import io.althing.protocol.rocketmq.wire.MessageCodec;
import io.althing.protocol.rocketmq.wire.RecallHandle;
import io.althing.protocol.rocketmq.wire.ResourceNames;
import io.althing.protocol.rocketmq.wire.StatusException;
import io.althing.protocol.rocketmq.wire.Statuses;
import io.althing.protocol.rocketmq.wire.WireTimes;
import io.althing.store.auth.Team;
import java.net.SocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Handles the requests of producers: send messages, commit or roll back transactional messages,
/// and recall delayed messages.
public record SendRequests(MessagingAccess access, ClientSessions sessions, Supplier<ClockStatus> clock) {
    /// The time after which the server asks the producer about an undecided transactional message,
    /// unless the message specifies another time.
    private static final long CHECK_AFTER_MILLIS = 6_000;

    public CompletableFuture<SendMessageResponse> send(
            ClientCall client, @Nullable SocketAddress address, SendMessageRequest request) {
        if (request.getMessagesCount() == 0) {
            throw new StatusException(Code.MESSAGE_CORRUPTED, "the request has no message");
        }
        List<String> unconfirmed = request.getMessagesList().stream()
                .filter(message -> message.getSystemProperties().getBodyEncoding() == Encoding.GZIP)
                .map(message -> ResourceNames.topic(message.getTopic()))
                .distinct()
                .filter(topic -> !access.mayWrite(client.caller(), topic))
                .toList();
        if (unconfirmed.isEmpty()) {
            return sendAuthorized(client, address, request);
        }
        // Check the permission before decompressing. Use a linearizable read, because it may just have been granted
        // through another member.
        ReadPermission toAll = (authorizer, caller) -> unconfirmed.stream()
                .map(topic -> MessagingAccess.toSend(topic).check(authorizer, caller))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        return access.read(client.caller(), toAll, _ -> request)
                .thenCompose(_ -> sendAuthorized(client, address, request));
    }

    private CompletableFuture<SendMessageResponse> sendAuthorized(
            ClientCall client, @Nullable SocketAddress address, SendMessageRequest request) {
        var expansion = new Expansion();
        var operations = request.getMessagesList().stream()
                .map(message -> operation(client, address, message, expansion))
                .toArray(MessagingOperation[]::new);
        return access.send(client.caller(), operations).thenApply(results -> response(operations, results));
    }

    private MessagingOperation operation(
            ClientCall client, @Nullable SocketAddress address, apache.rocketmq.v2.Message sent, Expansion expansion) {
        String topic = ResourceNames.topic(sent.getTopic());
        var message = BornAddress.add(MessageCodec.read(sent, expansion), address);
        var system = sent.getSystemProperties();
        checkType(system);
        if (system.getMessageType() == MessageType.TRANSACTION) {
            var session = sessions.find(client);
            if (session != null) {
                session.addTopic(sent.getTopic());
            }
            long checkAfterMillis = system.hasOrphanedTransactionRecoveryDuration()
                    ? WireTimes.millis(system.getOrphanedTransactionRecoveryDuration())
                    : CHECK_AFTER_MILLIS;
            // The ids of messages can be predicted, so each team gets its own.
            String prefix = access.teams().ofCaller(client.caller()) instanceof Team team ? team.name() + "%" : "";
            return new Prepare(prefix + message.id(), topic, message, Math.max(1, checkAfterMillis), client.clientId());
        }
        ClockStatus now = clock.get();
        long deliverAtMillis = now.toClusterMillis(MessageCodec.deliveryMillis(system), message.bornMillis());
        if (deliverAtMillis < 0
                || deliverAtMillis > Math.max(now.clusterMillis(), now.majorityMillis()) + Publish.DELAY_MILLIS_MAX) {
            throw new StatusException(
                    Code.ILLEGAL_DELIVERY_TIME, "the delivery time of a message must be within a year from now");
        }
        return new Publish(topic, List.of(message), "", 0, deliverAtMillis);
    }

    private static void checkType(SystemProperties system) {
        boolean hasGroup = system.hasMessageGroup();
        boolean hasTime = system.hasDeliveryTimestamp();
        boolean isValid = switch (system.getMessageType()) {
            case NORMAL -> !hasGroup && !hasTime;
            case FIFO -> hasGroup && !hasTime;
            case DELAY -> hasTime && !hasGroup;
            case TRANSACTION -> !hasGroup && !hasTime;
            case MESSAGE_TYPE_UNSPECIFIED -> true;
            default ->
                throw new StatusException(
                        Code.UNSUPPORTED, "there are no messages of the type " + system.getMessageType());
        };
        if (!isValid) {
            throw new StatusException(
                    Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                    "message group or delivery time do not fit a message of the type " + system.getMessageType());
        }
    }

    private static SendMessageResponse response(MessagingOperation[] operations, List<Result> results) {
        var response = SendMessageResponse.newBuilder().setStatus(Statuses.OK);
        for (int i = 0; i < operations.length; i++) {
            var entry = SendResultEntry.newBuilder().setStatus(Statuses.OK);
            if (operations[i] instanceof Prepare prepare) {
                entry.setMessageId(prepare.message().id()).setTransactionId(prepare.id());
            } else if (operations[i] instanceof Publish publish && results.get(i) instanceof Published published) {
                Message message = publish.messages().getFirst();
                entry.setMessageId(message.id());
                if (published.scheduled() != 0) {
                    entry.setRecallHandle(
                            new RecallHandle(publish.deliverAtMillis(), published.scheduled(), message.id())
                                    .toString());
                } else {
                    entry.setOffset(published.positions().getFirst().offset());
                }
            }
            response.addEntries(entry);
        }
        return response.build();
    }

    public CompletableFuture<EndTransactionResponse> endTransaction(ClientCall client, EndTransactionRequest request) {
        boolean isCommit = request.getResolution() == TransactionResolution.COMMIT;
        if (!isCommit && request.getResolution() != TransactionResolution.ROLLBACK) {
            throw new StatusException(Code.BAD_REQUEST, "the request must commit or roll back");
        }
        if (access.teams().mayBeForeignId(client.caller(), request.getTransactionId())) {
            throw new StatusException(Code.FORBIDDEN, "the transaction belongs to another team");
        }
        return access.send(client.caller(), new MessagingOperation.EndPrepared(request.getTransactionId(), isCommit))
                .thenApply(_ -> EndTransactionResponse.newBuilder()
                        .setStatus(Statuses.OK)
                        .build());
    }

    public CompletableFuture<RecallMessageResponse> recall(ClientCall client, RecallMessageRequest request) {
        var handle = RecallHandle.parse(request.getRecallHandle());
        return access.send(
                        client.caller(), new MessagingOperation.CancelScheduled(handle.dueMillis(), handle.scheduled()))
                .thenApply(_ -> RecallMessageResponse.newBuilder()
                        .setStatus(Statuses.OK)
                        .setMessageId(handle.messageId())
                        .build());
    }
}
