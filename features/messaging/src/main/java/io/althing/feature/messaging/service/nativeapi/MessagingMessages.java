package io.althing.feature.messaging.service.nativeapi;

import io.althing.api.mapping.Mapping;
import io.althing.api.v1.FindMessagesRequest;
import io.althing.api.v1.MessagePosition;
import io.althing.api.v1.PublishRequest;
import io.althing.api.v1.ReceivedMessage;
import io.althing.api.v1.Settlement;
import io.althing.api.v1.TopicMessage;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.entry.FailedMessage;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Delivery;
import io.althing.feature.messaging.state.model.DeliveryFailure;
import io.althing.feature.messaging.state.model.FailureReport;
import io.althing.feature.messaging.state.model.Handle;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.MessageQuery;
import io.althing.feature.messaging.state.model.Position;
import io.althing.feature.messaging.state.model.StoredMessage;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.node.ClockStatus;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.grpc.RequiredField;
import io.althing.store.auth.Caller;
import io.althing.store.module.ClusterTime;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// Converts the protobuf messages of the native API into operations, and the results of reads into
/// protobuf messages.
///
/// The methods throw an [IllegalArgumentException] for a request that cannot be converted.
final class MessagingMessages {
    private static final Mapping<Topic, io.althing.api.v1.Topic> TOPIC =
            Mapping.of(Topic.class, io.althing.api.v1.Topic.class);
    private static final Mapping<ConsumerGroup, io.althing.api.v1.ConsumerGroup> GROUP =
            Mapping.of(ConsumerGroup.class, io.althing.api.v1.ConsumerGroup.class);

    static final Mapping<DeliveryFailure, io.althing.api.v1.DeliveryFailure> FAILURE =
            Mapping.of(DeliveryFailure.class, io.althing.api.v1.DeliveryFailure.class);

    private MessagingMessages() {}

    static Topic topic(io.althing.api.v1.Topic topic) {
        if (topic.getType() == io.althing.api.v1.TopicType.UNRECOGNIZED) {
            throw new IllegalArgumentException("unknown type of a topic: upgrade the server");
        }
        return new Topic(
                topic.getName(),
                TopicType.valueOf(topic.getType().name()),
                topic.getQueues() == 0 ? 1 : topic.getQueues(),
                orDefault(topic.getRetentionMillis(), Topic.RETENTION_MILLIS_DEFAULT),
                orDefault(topic.getRetentionBytes(), Topic.RETENTION_BYTES_DEFAULT),
                topic.getQuotaMessages(),
                topic.getQuotaBytes());
    }

    static io.althing.api.v1.Topic wire(Topic topic) {
        return TOPIC.apply(topic);
    }

    static ConsumerGroup group(io.althing.api.v1.ConsumerGroup group) {
        var defaults = ConsumerGroup.of(group.getName(), group.getOrdered());
        return new ConsumerGroup(
                group.getName(),
                group.getOrdered(),
                group.getMaxAttempts() == 0 ? defaults.maxAttempts() : group.getMaxAttempts(),
                orDefault(group.getFirstDelayMillis(), defaults.firstDelayMillis()),
                orDefault(group.getMaxDelayMillis(), defaults.maxDelayMillis()));
    }

    static io.althing.api.v1.ConsumerGroup wire(ConsumerGroup group) {
        return GROUP.apply(group);
    }

    /// Returns `otherwise` if the value is 0, which in the API means that the field is not set.
    static long orDefault(long value, long otherwise) {
        return value == 0 ? otherwise : value;
    }

    /// Returns how long a consumer may keep its messages. Rejects more than a day here, because the
    /// state machine would silently shorten it.
    static long expiresAfterMillis(long wire, long ifZero) {
        if (wire < 0 || wire > TimeUnit.DAYS.toMillis(1)) {
            throw new IllegalArgumentException("a consumer can keep a message for 1 ms to a day, not " + wire + " ms");
        }
        return orDefault(wire, ifZero);
    }

    static MessagingOperation.Publish publish(Caller caller, PublishRequest request, ClockStatus clock) {
        long nowMillis = clock.majorityMillis();
        long sentMillis =
                request.getMessagesCount() == 0 ? 0 : request.getMessages(0).getBornMillis();
        var publish = new MessagingOperation.Publish(
                request.getTopic(),
                request.getMessagesList().stream()
                        .map(each -> message(each, nowMillis))
                        .toList(),
                RequestIdentities.producer(caller, request.getProducer()),
                request.getSequence(),
                clock.toClusterMillis(request.getDeliverAtMillis(), sentMillis));
        if (request.hasQueue()) {
            return publish.inQueue(request.getQueue());
        }
        publish.messages().forEach(each -> each.checkBody(Message.BODY_BYTES_MAX));
        return publish;
    }

    private static Message message(TopicMessage message, long nowMillis) {
        return new Message(
                message.getId(),
                message.getOrderKey(),
                message.getTag(),
                message.getKeysList(),
                new TreeMap<>(message.getPropertiesMap()),
                ByteStrings.toBytes(message.getBody()),
                orDefault(message.getBornMillis(), nowMillis));
    }

    static MessageQuery query(FindMessagesRequest request) {
        boolean isById = !request.getId().isEmpty();
        if (isById && !request.getKey().isEmpty()) {
            throw new IllegalArgumentException("a search has an id or a key, but not both");
        }
        return new MessageQuery(
                request.getTopic(), isById, isById ? request.getId() : request.getKey(), 0, Long.MAX_VALUE);
    }

    static MessagePosition wire(Position position) {
        return MessagePosition.newBuilder()
                .setQueue(position.queue())
                .setOffset(position.offset())
                .build();
    }

    /// Converts a stored message, without the fields that only a delivery has, such as the handle
    /// and the attempt.
    static TopicMessage.Builder wire(Message message) {
        return TopicMessage.newBuilder()
                .setId(message.id())
                .setOrderKey(message.orderKey())
                .setTag(message.tag())
                .addAllKeys(message.keys())
                .putAllProperties(message.properties())
                .setBody(ByteStrings.toByteString(message.body()))
                .setBornMillis(message.bornMillis());
    }

    static ReceivedMessage.Builder wire(StoredMessage stored) {
        return ReceivedMessage.newBuilder()
                .setMessage(wire(stored.message()))
                .setPosition(wire(stored.position()))
                .setStoredMillis(stored.storedMillis());
    }

    /// Converts messages that were read without a group. A dead letter gets its failure.
    static List<ReceivedMessage> wire(MessagingReader reader, String topic, List<StoredMessage> messages) {
        var converted = new ArrayList<ReceivedMessage>(messages.size());
        for (StoredMessage stored : messages) {
            var message = wire(stored);
            var failed = ConsumerGroup.isDeadLetters(topic)
                    ? reader.failed(
                            new FailedMessage.Key(topic, 0, stored.position().offset(), ""))
                    : null;
            converted.add((failed == null ? message : message.setFailure(FAILURE.apply(failed.failure()))).build());
        }
        return converted;
    }

    static List<ReceivedMessage> wire(Delivery delivery, ClusterTime time) {
        return delivery.messages().stream()
                .map(each -> wire(each.message())
                        .setAttempt(each.attempt())
                        .setHandle(delivery.handle(each).toString())
                        .setExpiresMillis(time.dateOf(delivery.expiresMillis()))
                        .build())
                .toList();
    }

    static Settlement.Outcome outcome(Settlement settlement) {
        RequiredField.check(settlement.hasOutcome(), "outcome", "ACKNOWLEDGED, REJECTED, GIVEN_UP or GIVEN_BACK");
        return settlement.getOutcome();
    }

    static MessagingOperation.OfSubscription settle(
            String topic,
            String group,
            Settlement.Outcome outcome,
            long delayMillis,
            List<Handle> handles,
            List<FailureReport> reports) {
        return switch (outcome) {
            case ACKNOWLEDGED -> new MessagingOperation.Acknowledge(topic, group, handles);
            case REJECTED -> new MessagingOperation.Reject(topic, group, handles, delayMillis, reports);
            case GIVEN_BACK -> new MessagingOperation.GiveBack(topic, group, handles, delayMillis);
            case GIVEN_UP -> new MessagingOperation.GiveUp(topic, group, handles, reports);
            case UNRECOGNIZED -> throw new IllegalArgumentException("unknown outcome: upgrade the server");
        };
    }

    /// Returns the delay of a settlement. A message that is given back has none below feature level
    /// 3, where a delay would get the request refused.
    static long delayMillis(Settlement settlement, boolean hasNativeRules) {
        if (settlement.getOutcome() != Settlement.Outcome.GIVEN_BACK) {
            return settlement.getDelayMillis();
        }
        return hasNativeRules ? Math.max(0, settlement.getDelayMillis()) : 0;
    }
}
