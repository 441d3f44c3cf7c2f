package io.althing.client.messaging;

import io.althing.api.v1.Acknowledgement;
import io.althing.api.v1.ExtendResponse;
import io.althing.api.v1.TopicMessage;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A message from a topic. Immutable.
public final class ReceivedMessage {
    private final String topic;
    private final String group;
    private final io.althing.api.v1.ReceivedMessage wire;

    /// Wraps a message of the native API. Only the SDK should call this constructor.
    ///
    /// @param group the group that the message was delivered to; empty if it was only read
    public ReceivedMessage(String topic, String group, io.althing.api.v1.ReceivedMessage wire) {
        this.topic = topic;
        this.group = group;
        this.wire = wire;
    }

    private TopicMessage message() {
        return wire.getMessage();
    }

    public String topic() {
        return topic;
    }

    /// Returns a copy of the body.
    public byte[] body() {
        return message().getBody().toByteArray();
    }

    /// Returns the body decoded as UTF-8.
    public String text() {
        return message().getBody().toString(StandardCharsets.UTF_8);
    }

    int sizeBytes() {
        return message().getBody().size();
    }

    /// Returns the id that the sender chose, which may be empty.
    public String id() {
        return message().getId();
    }

    /// Returns the sender's [NewMessage#orderKey()]; empty for none.
    public String orderKey() {
        return message().getOrderKey();
    }

    /// Returns the tag that consumers' filters match; empty for none.
    public String tag() {
        return message().getTag();
    }

    /// Returns the search terms that the sender attached.
    public List<String> keys() {
        return message().getKeysList();
    }

    public Map<String, String> properties() {
        return message().getPropertiesMap();
    }

    /// Returns when the message was sent, by the sender's clock.
    public Instant sentAt() {
        return Instant.ofEpochMilli(message().getBornMillis());
    }

    /// Returns when the message was stored, by the cluster's clock.
    public Instant storedAt() {
        return Instant.ofEpochMilli(wire.getStoredMillis());
    }

    /// Returns the number of the topic's queue that stores this message, starting at 0.
    public int queue() {
        return wire.getPosition().getQueue();
    }

    /// Returns the message's position in its queue, starting at 0.
    public long offset() {
        return wire.getPosition().getOffset();
    }

    /// Returns 1 plus the number of failed attempts in the consumer group, or 0 if the message was
    /// read without a group. Attempt 1 can be a redelivery, for example after a crash.
    public int attempt() {
        return wire.getAttempt();
    }

    /// Returns the time, by the cluster's clock, at which the message is redelivered unless it has
    /// been acknowledged.
    public Instant expiresAt() {
        return Instant.ofEpochMilli(wire.getExpiresMillis());
    }

    /// Returns why a dead letter has failed, if it was read with [Topic#fetch] or found by a search.
    public Optional<DeliveryFailure> failure() {
        return wire.hasFailure() ? Optional.of(DeliveryFailure.of(wire.getFailure())) : Optional.empty();
    }

    ReceivedMessage renewed(ExtendResponse response) {
        return new ReceivedMessage(
                topic,
                group,
                wire.toBuilder()
                        .setHandle(response.getHandle())
                        .setExpiresMillis(response.getExpiresMillis())
                        .build());
    }

    /// Returns the part of a commit that acknowledges this message. Only the SDK should call this
    /// method.
    ///
    /// @throws IllegalArgumentException if the message was read without a group
    public Acknowledgement acknowledgeInCommit() {
        if (group.isEmpty()) {
            throw new IllegalArgumentException(
                    "the message " + this + " was read without a group, so it cannot be acknowledged: use take");
        }
        return Acknowledgement.newBuilder()
                .setTopic(topic)
                .setGroup(group)
                .addHandles(handle())
                .build();
    }

    String handle() {
        return wire.getHandle();
    }

    @Override
    public String toString() {
        return topic + "/" + queue() + "/" + offset();
    }
}
