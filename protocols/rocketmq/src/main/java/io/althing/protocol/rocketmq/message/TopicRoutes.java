package io.althing.protocol.rocketmq.message;

import apache.rocketmq.v2.Assignment;
import apache.rocketmq.v2.Broker;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Endpoints;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.Permission;
import apache.rocketmq.v2.QueryAssignmentRequest;
import apache.rocketmq.v2.QueryAssignmentResponse;
import apache.rocketmq.v2.QueryRouteRequest;
import apache.rocketmq.v2.QueryRouteResponse;
import apache.rocketmq.v2.Resource;
import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.platform.error.RequestErrors;
import io.althing.protocol.rocketmq.client.ClientCall;
import io.althing.protocol.rocketmq.wire.ResourceNames;
import io.althing.protocol.rocketmq.wire.StatusException;
import io.althing.protocol.rocketmq.wire.Statuses;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/// Answers the route and assignment queries of gRPC clients. Every member serves all topics, so a
/// route simply names the addresses that the client already uses.
///
/// @param createsTopics whether a missing topic is created when a client asks for its route
public record TopicRoutes(MessagingAccess access, boolean createsTopics) {
    /// The queue id in an assignment, which means that the server chooses the queues.
    private static final int ANY_QUEUE = -1;

    public CompletableFuture<QueryRouteResponse> route(ClientCall client, QueryRouteRequest request) {
        checkEndpoints(request.getEndpoints());
        return topic(client, request.getTopic())
                .thenApply(topic -> QueryRouteResponse.newBuilder()
                        .setStatus(Statuses.OK)
                        .addAllMessageQueues(IntStream.range(0, topic.queues())
                                .mapToObj(queue -> queue(request.getTopic(), topic, queue, request.getEndpoints()))
                                .toList())
                        .build());
    }

    /// Returns a single assignment that stands for all queues, because the cluster itself
    /// distributes the messages among the consumers.
    public CompletableFuture<QueryAssignmentResponse> assignment(ClientCall client, QueryAssignmentRequest request) {
        checkEndpoints(request.getEndpoints());
        return topic(client, request.getTopic())
                .thenApply(topic -> QueryAssignmentResponse.newBuilder()
                        .setStatus(Statuses.OK)
                        .addAssignments(Assignment.newBuilder()
                                .setMessageQueue(queue(request.getTopic(), topic, ANY_QUEUE, request.getEndpoints())))
                        .build());
    }

    private static void checkEndpoints(Endpoints endpoints) {
        if (endpoints.getAddressesCount() == 0) {
            throw new StatusException(
                    Code.ILLEGAL_ACCESS_POINT, "the request must name the addresses that the client uses");
        }
    }

    private CompletableFuture<Topic> topic(ClientCall client, Resource resource) {
        String name = ResourceNames.topic(resource);
        var permission = MessagingAccess.toSend(name).or(MessagingAccess.toRead(name));
        return access.read(client.caller(), permission, reader -> Optional.ofNullable(reader.topic(name)))
                .thenCompose(
                        found -> found.map(CompletableFuture::completedFuture).orElseGet(() -> create(client, name)));
    }

    private CompletableFuture<Topic> create(ClientCall client, String name) {
        if (!createsTopics || ConsumerGroup.isDeadLetters(name)) {
            return CompletableFuture.failedFuture(RequestErrors.of(MessagingRefusal.noSuchTopic(name)));
        }
        var topic = Topic.of(name, TopicType.ANY);
        return access.send(client.caller(), new MessagingOperation.SaveTopic(topic, true))
                .thenApply(_ -> topic);
    }

    private static MessageQueue queue(Resource resource, Topic topic, int queue, Endpoints endpoints) {
        return MessageQueue.newBuilder()
                .setTopic(resource)
                .setId(queue)
                .setPermission(Permission.READ_WRITE)
                .setBroker(Broker.newBuilder().setName("althing").setId(0).setEndpoints(endpoints))
                .addAllAcceptMessageTypes(types(topic.type()))
                .build();
    }

    private static List<MessageType> types(TopicType type) {
        return switch (type) {
            case ANY -> List.of(MessageType.NORMAL, MessageType.FIFO, MessageType.DELAY, MessageType.TRANSACTION);
            case NORMAL -> List.of(MessageType.NORMAL);
            case ORDERED -> List.of(MessageType.FIFO);
            case DELAYED -> List.of(MessageType.DELAY);
            case TRANSACTIONAL -> List.of(MessageType.TRANSACTION);
        };
    }
}
