package io.althing.protocol.rocketmq.message;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.GetOffsetRequest;
import apache.rocketmq.v2.GetOffsetResponse;
import apache.rocketmq.v2.QueryOffsetRequest;
import apache.rocketmq.v2.QueryOffsetResponse;
import apache.rocketmq.v2.UpdateOffsetRequest;
import apache.rocketmq.v2.UpdateOffsetResponse;
import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.MessagingOperation.SeekOffset;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.protocol.rocketmq.client.ClientCall;
import io.althing.protocol.rocketmq.client.ServerSettings;
import io.althing.protocol.rocketmq.wire.ResourceNames;
import io.althing.protocol.rocketmq.wire.StatusException;
import io.althing.protocol.rocketmq.wire.Statuses;
import io.althing.protocol.rocketmq.wire.WireTimes;
import java.util.concurrent.CompletableFuture;

/// Handles the requests that read and set the offsets of consumer groups, and that look up offsets
/// in a queue.
public record OffsetRequests(MessagingAccess access, ServerSettings settings) {

    public CompletableFuture<UpdateOffsetResponse> update(ClientCall client, UpdateOffsetRequest request) {
        String group = ResourceNames.group(request.getGroup());
        var operation = new SeekOffset(
                ResourceNames.topic(request.getMessageQueue().getTopic()),
                group,
                request.getMessageQueue().getId(),
                request.getOffset());
        return settings.group(client, group)
                .thenCompose(_ -> access.send(client.caller(), operation))
                .thenApply(_ ->
                        UpdateOffsetResponse.newBuilder().setStatus(Statuses.OK).build());
    }

    public CompletableFuture<GetOffsetResponse> get(ClientCall client, GetOffsetRequest request) {
        String topic = ResourceNames.topic(request.getMessageQueue().getTopic());
        String group = ResourceNames.group(request.getGroup());
        return access.read(client.caller(), MessagingAccess.toRead(topic), reader -> {
            int queue = request.getMessageQueue().getId();
            reader.requireQueue(topic, queue);
            var offsets = reader.offsets(topic, group);
            if (offsets.isEmpty()) {
                throw new StatusException(Code.OFFSET_NOT_FOUND, "the group " + group + " has not read " + topic);
            }
            return GetOffsetResponse.newBuilder()
                    .setStatus(Statuses.OK)
                    .setOffset(offsets.get(queue))
                    .build();
        });
    }

    public CompletableFuture<QueryOffsetResponse> query(ClientCall client, QueryOffsetRequest request) {
        String topic = ResourceNames.topic(request.getMessageQueue().getTopic());
        return access.read(client.caller(), MessagingAccess.toRead(topic), reader -> {
            return QueryOffsetResponse.newBuilder()
                    .setStatus(Statuses.OK)
                    .setOffset(offset(reader, topic, request))
                    .build();
        });
    }

    private static long offset(MessagingReader reader, String topic, QueryOffsetRequest request) {
        int queue = request.getMessageQueue().getId();
        reader.requireQueue(topic, queue);
        var state = reader.queue(topic, queue);
        return switch (request.getQueryOffsetPolicy()) {
            case BEGINNING -> state.firstOffset();
            case END -> state.nextOffset();
            case TIMESTAMP -> reader.offsetAt(topic, queue, WireTimes.millis(request.getTimestamp()));
            case UNRECOGNIZED ->
                throw new StatusException(Code.BAD_REQUEST, "the offset policy must be BEGINNING, END or TIMESTAMP");
        };
    }
}
