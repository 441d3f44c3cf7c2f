package io.althing.client.messaging;

import java.time.Duration;

/// A consumer group as its operator defines it. Immutable.
///
/// @param isOrdered whether messages with the same order key are delivered one after the other: the next
///     one once the last is acknowledged
/// @param maxAttempts after so many deliveries without acknowledgement a message goes to the topic
///     `NAME.dead-letters`
/// @param firstDelay until a rejected message is delivered again; each further delay is twice as long
public record GroupSettings(String name, boolean isOrdered, int maxAttempts, Duration firstDelay, Duration maxDelay) {
    /// @throws IllegalArgumentException if `maxAttempts` is not positive, or a delay is less than 1 ms
    public GroupSettings {
        // The API would read 0 as its default.
        if (maxAttempts < 1 || firstDelay.toMillis() < 1 || maxDelay.toMillis() < 1) {
            throw new IllegalArgumentException(
                    "a consumer group needs at least 1 attempt and delays of at least 1 ms, not " + maxAttempts + ", "
                            + firstDelay + " and " + maxDelay);
        }
    }

    /// As a group that begins to exist with its first consumer.
    public static GroupSettings of(String name) {
        return new GroupSettings(name, false, 16, Duration.ofSeconds(1), Duration.ofMinutes(10));
    }

    public GroupSettings ordered() {
        return new GroupSettings(name, true, maxAttempts, firstDelay, maxDelay);
    }

    public GroupSettings maxAttempts(int value) {
        return new GroupSettings(name, isOrdered, value, firstDelay, maxDelay);
    }

    public GroupSettings delays(Duration first, Duration max) {
        return new GroupSettings(name, isOrdered, maxAttempts, first, max);
    }

    io.althing.api.v1.ConsumerGroup toWire() {
        return io.althing.api.v1.ConsumerGroup.newBuilder()
                .setName(name)
                .setOrdered(isOrdered)
                .setMaxAttempts(maxAttempts)
                .setFirstDelayMillis(firstDelay.toMillis())
                .setMaxDelayMillis(maxDelay.toMillis())
                .build();
    }

    static GroupSettings of(io.althing.api.v1.ConsumerGroup wire) {
        return new GroupSettings(
                wire.getName(),
                wire.getOrdered(),
                wire.getMaxAttempts(),
                Duration.ofMillis(wire.getFirstDelayMillis()),
                Duration.ofMillis(wire.getMaxDelayMillis()));
    }
}
