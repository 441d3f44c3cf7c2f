package io.althing.client.messaging;

import java.time.Duration;

/// The settings of a topic. Immutable.
///
/// @param name 1 to 200 letters, digits and the characters `. _ - % |`
/// @param queues the number of queues, 1 to 64, which can only grow later. Messages with the
///     same order key go to the same queue.
/// @param retention the age at which messages are deleted, whether or not they were consumed
/// @param retentionBytes the size above which the oldest messages are deleted
/// @param quotaMessages the maximum number of retained messages; 0 for no limit. Publishing more
///     fails with [io.althing.client.error.QuotaExceededException].
/// @param quotaBytes the same kind of limit for the total size; at most `retentionBytes`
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
        /// Accepts all kinds of messages.
        ANY,
        /// Accepts only messages without an order key that are delivered immediately.
        NORMAL,
        /// Accepts only messages with an order key. All consumer groups receive them in order.
        ORDERED,
        /// Accepts only messages with a delivery time.
        DELAYED,
        /// Accepts only messages that are prepared first and committed later. Only RocketMQ clients
        /// use this type.
        TRANSACTIONAL
    }

    /// Validates the settings.
    ///
    /// @throws IllegalArgumentException if `queues`, `retention` or `retentionBytes` is not
    ///     positive
    public TopicSettings {
        // Reject 0, because the server would silently replace it with the default.
        if (queues < 1 || retention.toMillis() < 1 || retentionBytes < 1) {
            throw new IllegalArgumentException(
                    "a topic needs at least 1 queue, and a retention of at least 1 ms and 1 byte, not " + queues + ", "
                            + retention + " and " + retentionBytes);
        }
    }

    /// Returns the settings for a topic with one queue that retains messages for three days, up to
    /// 1 GiB.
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

    /// Returns a copy with a quota, above which publishing fails.
    ///
    /// @param messages the maximum number of retained messages; 0 for no limit
    /// @param bytes their maximum total size, at most [#retentionBytes()]; 0 for no limit
    public TopicSettings quota(long messages, long bytes) {
        return new TopicSettings(name, type, queues, retention, retentionBytes, messages, bytes);
    }
}
