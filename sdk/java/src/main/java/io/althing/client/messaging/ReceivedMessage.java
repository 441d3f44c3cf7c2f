package io.althing.client.messaging;

import io.althing.api.v1.ExtendResponse;
import io.althing.api.v1.TopicMessage;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/// A message from a topic. Immutable.
public final class ReceivedMessage {
    private final String topic;
    private final io.althing.api.v1.ReceivedMessage wire;

    ReceivedMessage(String topic, io.althing.api.v1.ReceivedMessage wire) {
        this.topic = topic;
        this.wire = wire;
    }

    private TopicMessage message() {
        return wire.getMessage();
    }

    public String topic() {
        return topic;
    }

    public byte[] body() {
        return message().getBody().toByteArray();
    }

    /// The body as UTF-8.
    public String text() {
        return message().getBody().toString(StandardCharsets.UTF_8);
    }

    int sizeBytes() {
        return message().getBody().size();
    }

    /// Chosen by the sender; may be empty.
    public String id() {
        return message().getId();
    }

    public String orderKey() {
        return message().getOrderKey();
    }

    public String tag() {
        return message().getTag();
    }

    public List<String> keys() {
        return message().getKeysList();
    }

    public Map<String, String> properties() {
        return message().getPropertiesMap();
    }

    /// By the clock of the sender.
    public Instant sentAt() {
        return Instant.ofEpochMilli(message().getBornMillis());
    }

    /// By the clock of the cluster.
    public Instant storedAt() {
        return Instant.ofEpochMilli(wire.getStoredMillis());
    }

    public int queue() {
        return wire.getPosition().getQueue();
    }

    /// In its queue, from 0.
    public long offset() {
        return wire.getPosition().getOffset();
    }

    /// How often it was delivered to its group, from 1; 0 if it was only read.
    public int attempt() {
        return wire.getAttempt();
    }

    /// Without acknowledgement it is delivered again then, by the clock of the cluster.
    public Instant expiresAt() {
        return Instant.ofEpochMilli(wire.getExpiresMillis());
    }

    ReceivedMessage renewed(ExtendResponse response) {
        return new ReceivedMessage(
                topic,
                wire.toBuilder()
                        .setHandle(response.getHandle())
                        .setExpiresMillis(response.getExpiresMillis())
                        .build());
    }

    String handle() {
        return wire.getHandle();
    }

    @Override
    public String toString() {
        return topic + "/" + queue() + "/" + offset();
    }
}
