package io.althing.client.messaging;

import io.althing.api.v1.TopicType;
import java.time.Duration;

/// A topic as its operator defines it. Immutable.
///
/// @param name 1 to 200 letters, digits and the characters `. _ - % |`
/// @param queues 1 to 64; cannot be changed. All messages with the same order key are in one queue
/// @param retention after which messages are deleted, consumed or not
/// @param retentionBytes the oldest messages are deleted first
/// @param quotaMessages publishing fails with [io.althing.client.error.QuotaExceededException] after which the
///     topic would keep more; 0 for no limit
/// @param quotaBytes the same for the size; at most `retentionBytes`
public record TopicSettings(
        String name,
        Type type,
        int queues,
        Duration retention,
        long retentionBytes,
        long quotaMessages,
        long quotaBytes) {
    /// Which messages a topic accepts.
    public enum Type {
        /// All.
        ANY,
        /// Without order key, delivered at once.
        NORMAL,
        /// With an order key. All groups keep the order.
        ORDERED,
        /// With a delivery time.
        DELAYED,
        /// Prepared first. Only for RocketMQ's clients.
        TRANSACTIONAL
    }

    /// @throws IllegalArgumentException if `queues`, `retention` or `retentionBytes` is not positive
    public TopicSettings {
        // The API would read 0 as its default.
        if (queues < 1 || retention.toMillis() < 1 || retentionBytes < 1) {
            throw new IllegalArgumentException(
                    "a topic needs at least 1 queue, and a retention of at least 1 ms and 1 byte, not " + queues + ", "
                            + retention + " and " + retentionBytes);
        }
    }

    /// One queue that keeps messages for three days, up to 1 GiB.
    public static TopicSettings of(String name) {
        return new TopicSettings(name, Type.ANY, 1, Duration.ofDays(3), 1 << 30, 0, 0);
    }

    public TopicSettings type(Type value) {
        return new TopicSettings(name, value, queues, retention, retentionBytes, quotaMessages, quotaBytes);
    }

    public TopicSettings queues(int value) {
        return new TopicSettings(name, type, value, retention, retentionBytes, quotaMessages, quotaBytes);
    }

    public TopicSettings retention(Duration value) {
        return new TopicSettings(name, type, queues, value, retentionBytes, quotaMessages, quotaBytes);
    }

    public TopicSettings retentionBytes(long value) {
        return new TopicSettings(name, type, queues, retention, value, quotaMessages, quotaBytes);
    }

    /// @param messages 0 for no limit
    /// @param bytes 0 for no limit; at most [#retentionBytes()]
    public TopicSettings quota(long messages, long bytes) {
        return new TopicSettings(name, type, queues, retention, retentionBytes, messages, bytes);
    }

    io.althing.api.v1.Topic toWire() {
        return io.althing.api.v1.Topic.newBuilder()
                .setName(name)
                .setType(TopicType.valueOf(type.name()))
                .setQueues(queues)
                .setRetentionMillis(retention.toMillis())
                .setRetentionBytes(retentionBytes)
                .setQuotaMessages(quotaMessages)
                .setQuotaBytes(quotaBytes)
                .build();
    }

    static TopicSettings of(io.althing.api.v1.Topic wire) {
        return new TopicSettings(
                wire.getName(),
                Type.valueOf(wire.getType().name()),
                wire.getQueues(),
                Duration.ofMillis(wire.getRetentionMillis()),
                wire.getRetentionBytes(),
                wire.getQuotaMessages(),
                wire.getQuotaBytes());
    }
}
