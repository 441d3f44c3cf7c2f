package io.althing.feature.messaging.state.model;

import io.althing.platform.encoding.Validated;

/// Consumers that share the messages of their topics: each message goes to one of them, and again to
/// one after a failure.
///
/// @param isOrdered whether messages with the same order key are delivered one after the other: the
///     next one once the last is acknowledged
/// @param maxAttempts after so many deliveries without acknowledgement a message becomes a dead letter;
///     at least 1
/// @param firstDelayMillis until the second delivery of a message that a consumer rejects; each further
///     delay is twice as long
/// @param maxDelayMillis at least the first delay
public record ConsumerGroup(String name, boolean isOrdered, int maxAttempts, long firstDelayMillis, long maxDelayMillis)
        implements Validated {
    private static final String DEAD_LETTERS = ".dead-letters";

    @Override
    public void validate() {
        checkName(name);
        if (maxAttempts < 1 || firstDelayMillis < 0 || maxDelayMillis < firstDelayMillis) {
            throw new IllegalArgumentException("a consumer group needs at least one attempt, and a greatest delay of at"
                    + " least the first, not " + maxAttempts + ", " + maxDelayMillis + " and " + firstDelayMillis
                    + " ms");
        }
    }

    /// @throws IllegalArgumentException if no group can have this name
    public static void checkName(String name) {
        MessagingNames.check("consumer group", name);
        MessagingNames.check("dead letter topic", deadLetters(name));
    }

    /// Returns a group with defaults for all else.
    public static ConsumerGroup of(String name, boolean isOrdered) {
        return new ConsumerGroup(name, isOrdered, 16, 1_000, 600_000);
    }

    /// Returns a group as the first consumer creates it that reads by offset: with RocketMQ's 16 retries.
    public static ConsumerGroup classic(String name) {
        return new ConsumerGroup(name, false, 17, 1_000, 600_000);
    }

    /// The topic of the messages that consumers have sent back which read by offset. It has one queue, and
    /// needs only the permission for the group.
    public static String retries(String group) {
        return "%RETRY%" + group;
    }

    /// The topic of the messages that no consumer of a group could process.
    public static String deadLetters(String group) {
        return group + DEAD_LETTERS;
    }

    /// Whether a topic is for dead letters. Only the cluster sends messages there.
    public static boolean isDeadLetters(String topic) {
        return topic.endsWith(DEAD_LETTERS);
    }

    /// @param attempts at least 1
    public long delayMillis(int attempts) {
        int doublings = Math.min(30, attempts - 1);
        return firstDelayMillis > maxDelayMillis >> doublings ? maxDelayMillis : firstDelayMillis << doublings;
    }
}
