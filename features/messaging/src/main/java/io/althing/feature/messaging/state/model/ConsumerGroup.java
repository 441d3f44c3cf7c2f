package io.althing.feature.messaging.state.model;

import io.althing.platform.encoding.Validated;

/// The settings of a consumer group. Its consumers share the messages of their topics: each message
/// goes to one consumer, and is redelivered after a failure.
///
/// @param isOrdered whether messages with the same order key are delivered one at a time, each
///     after the previous one is acknowledged
/// @param maxAttempts the number of unacknowledged deliveries after which a message becomes a dead
///     letter; at least 1
/// @param firstDelayMillis the delay before the first retry of a rejected message. Each further
///     delay is twice as long
/// @param maxDelayMillis the upper limit of the delays; at least `firstDelayMillis`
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

    /// Checks the name of a group.
    ///
    /// @throws IllegalArgumentException if the name is not valid
    public static void checkName(String name) {
        MessagingNames.check("consumer group", name);
        MessagingNames.check("dead letter topic", deadLetters(name));
    }

    /// Returns a group with the default number of attempts and the default delays.
    public static ConsumerGroup of(String name, boolean isOrdered) {
        return new ConsumerGroup(name, isOrdered, 16, 1_000, 600_000);
    }

    /// Returns the settings of a group that is created by a consumer that reads by offset. It has
    /// 16 retries, as in RocketMQ.
    public static ConsumerGroup classic(String name) {
        return new ConsumerGroup(name, false, 17, 1_000, 600_000);
    }

    /// Returns the name of a group's retry topic, which holds the messages that consumers that read
    /// by offset have sent back. It has one queue, and requires only the permission for the group.
    public static String retries(String group) {
        return "%RETRY%" + group;
    }

    /// Returns the name of a group's dead-letter topic, which holds the messages that its consumers
    /// could not process.
    public static String deadLetters(String group) {
        return group + DEAD_LETTERS;
    }

    /// Returns the group that a dead-letter topic belongs to.
    public static String ofDeadLetters(String topic) {
        return topic.substring(0, topic.length() - DEAD_LETTERS.length());
    }

    /// Returns whether a topic is a dead-letter topic. Below feature level 3, only the cluster itself
    /// sends messages to such a topic.
    public static boolean isDeadLetters(String topic) {
        return topic.endsWith(DEAD_LETTERS);
    }

    /// Returns the delay before the next retry of a rejected message.
    ///
    /// @param attempts the number of attempts so far; at least 1
    public long delayMillis(int attempts) {
        int doublings = Math.min(30, attempts - 1);
        return firstDelayMillis > maxDelayMillis >> doublings ? maxDelayMillis : firstDelayMillis << doublings;
    }
}
