package io.althing.protocol.rocketmq.message;

import apache.rocketmq.v2.AckMessageEntry;
import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.AckMessageResponse;
import apache.rocketmq.v2.AckMessageResultEntry;
import apache.rocketmq.v2.ChangeInvisibleDurationRequest;
import apache.rocketmq.v2.ChangeInvisibleDurationResponse;
import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.ForwardMessageToDeadLetterQueueRequest;
import apache.rocketmq.v2.ForwardMessageToDeadLetterQueueResponse;
import apache.rocketmq.v2.Status;
import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.MessagingOperation.Acknowledge;
import io.althing.feature.messaging.state.MessagingOperation.Extend;
import io.althing.feature.messaging.state.MessagingOperation.GiveUp;
import io.althing.feature.messaging.state.MessagingOperation.Reject;
import io.althing.feature.messaging.state.MessagingResponse.Acknowledged;
import io.althing.feature.messaging.state.MessagingResponse.Extended;
import io.althing.feature.messaging.state.model.Handle;
import io.althing.protocol.rocketmq.client.ClientCall;
import io.althing.protocol.rocketmq.client.ClientSessions;
import io.althing.protocol.rocketmq.wire.ResourceNames;
import io.althing.protocol.rocketmq.wire.StatusException;
import io.althing.protocol.rocketmq.wire.Statuses;
import io.althing.protocol.rocketmq.wire.WireTimes;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Handles the requests about messages that a consumer has received: acknowledge them, extend their
/// invisibility, return them for a retry, or turn them into dead letters.
public record DeliveryRequests(MessagingAccess access, ClientSessions sessions) {
    /// The status for an expired receipt handle. The message includes the name of the code, because
    /// applications search for it.
    private static final Status EXPIRED = Statuses.of(
            Code.INVALID_RECEIPT_HANDLE,
            Code.INVALID_RECEIPT_HANDLE + ": the receipt handle has expired, so the message will be delivered again");

    private static Handle handle(String text) {
        try {
            return Handle.parse(text);
        } catch (IllegalArgumentException e) {
            throw new StatusException(Code.INVALID_RECEIPT_HANDLE, String.valueOf(e.getMessage()));
        }
    }

    public CompletableFuture<AckMessageResponse> acknowledge(ClientCall client, AckMessageRequest request) {
        var handles = request.getEntriesList().stream()
                .map(entry -> handle(entry.getReceiptHandle()))
                .toList();
        var operation = new Acknowledge(
                ResourceNames.topic(request.getTopic()), ResourceNames.group(request.getGroup()), handles);
        return access.send(client.caller(), Acknowledged.class, operation)
                .thenApply(result -> response(request, handles, result));
    }

    /// Builds the response to an acknowledgement. An unknown handle that has not expired counts as
    /// success: its message was acknowledged before, and the client is repeating a request whose
    /// response it missed.
    private AckMessageResponse response(AckMessageRequest request, List<Handle> handles, Acknowledged result) {
        var response = AckMessageResponse.newBuilder();
        int expired = 0;
        for (int i = 0; i < handles.size(); i++) {
            AckMessageEntry entry = request.getEntries(i);
            boolean isExpired = !result.known().get(i)
                    && handles.get(i).expiresMillis() <= access.time().millis();
            expired += isExpired ? 1 : 0;
            response.addEntries(AckMessageResultEntry.newBuilder()
                    .setMessageId(entry.getMessageId())
                    .setReceiptHandle(entry.getReceiptHandle())
                    .setStatus(isExpired ? EXPIRED : Statuses.OK));
        }
        if (expired == 0) {
            response.setStatus(Statuses.OK);
        } else if (expired == handles.size()) {
            response.setStatus(EXPIRED);
        } else {
            response.setStatus(Statuses.of(
                    Code.MULTIPLE_RESULTS,
                    "some receipt handles have expired, so their messages will be delivered again"));
        }
        return response.build();
    }

    /// Changes how long a received message stays invisible. A simple consumer uses this request to
    /// keep the message for a new duration. A push consumer uses it to report a failure, so the
    /// message is retried after the duration.
    public CompletableFuture<ChangeInvisibleDurationResponse> changeInvisibleDuration(
            ClientCall client, ChangeInvisibleDurationRequest request) {
        String topic = ResourceNames.topic(request.getTopic());
        String group = ResourceNames.group(request.getGroup());
        var handle = handle(request.getReceiptHandle());
        long millis = ReceiveRequests.checkInvisibleMillis(WireTimes.millis(request.getInvisibleDuration()), 0);
        // Push consumers that cannot read their group's delays send 0. Taken literally, that would use up all
        // attempts at once.
        long delayMillis = millis == 0 ? Reject.DELAY_OF_GROUP : millis;
        var session = sessions.find(client);
        var changed = session != null && session.type() == ClientType.PUSH_CONSUMER
                ? access.send(
                                client.caller(),
                                Acknowledged.class,
                                new Reject(
                                        topic,
                                        group,
                                        List.of(handle),
                                        delayMillis,
                                        access.reports(1, "", client.clientId())))
                        .thenApply(result -> checkKnown(result, handle))
                : access.send(client.caller(), Extended.class, new Extend(topic, group, handle, millis))
                        .thenApply(Extended::handle);
        return changed.thenApply(next -> ChangeInvisibleDurationResponse.newBuilder()
                .setStatus(Statuses.OK)
                .setReceiptHandle(next.toString())
                .build());
    }

    private static Handle checkKnown(Acknowledged result, Handle handle) {
        if (!result.known().getFirst()) {
            throw new StatusException(Code.INVALID_RECEIPT_HANDLE, EXPIRED.getMessage());
        }
        return handle;
    }

    public CompletableFuture<ForwardMessageToDeadLetterQueueResponse> giveUp(
            ClientCall client, ForwardMessageToDeadLetterQueueRequest request) {
        var operation = new GiveUp(
                ResourceNames.topic(request.getTopic()),
                ResourceNames.group(request.getGroup()),
                List.of(handle(request.getReceiptHandle())),
                access.reports(1, "", client.clientId()));
        return access.send(client.caller(), operation)
                // Succeed even if the message is already a dead letter, because clients repeat the request until it
                // succeeds.
                .thenApply(_ -> ForwardMessageToDeadLetterQueueResponse.newBuilder()
                        .setStatus(Statuses.OK)
                        .build());
    }
}
