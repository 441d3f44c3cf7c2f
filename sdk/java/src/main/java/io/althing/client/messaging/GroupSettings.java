package io.althing.client.messaging;

import java.time.Duration;

/// The settings of a consumer group. Immutable.
///
/// @param isOrdered whether messages with the same order key are delivered one at a time, each only
///     after the previous one is acknowledged
/// @param maxAttempts the number of unacknowledged deliveries after which a message moves to the
///     topic `NAME.dead-letters`
/// @param firstDelay the delay before a rejected message is first redelivered; it doubles with each
///     further attempt, up to `maxDelay`
public record GroupSettings(String name, boolean isOrdered, int maxAttempts, Duration firstDelay, Duration maxDelay) {
    /// Validates the settings.
    ///
    /// @throws IllegalArgumentException if `maxAttempts` is not positive, or a delay is less than 1
    ///     ms
    public GroupSettings {
        // Reject 0, because the server would silently replace it with the default.
        if (maxAttempts < 1 || firstDelay.toMillis() < 1 || maxDelay.toMillis() < 1) {
            throw new IllegalArgumentException(
                    "a consumer group needs at least 1 attempt and delays of at least 1 ms, not " + maxAttempts + ", "
                            + firstDelay + " and " + maxDelay);
        }
    }

    /// Returns the default settings, which a group also gets when its first consumer creates it:
    /// unordered, 16 attempts, and delays from 1 second to 10 minutes.
    public static GroupSettings of(String name) {
        return new GroupSettings(name, false, 16, Duration.ofSeconds(1), Duration.ofMinutes(10));
    }

    /// Returns a copy in which messages with the same order key are delivered one at a time.
    public GroupSettings ordered() {
        return new GroupSettings(name, true, maxAttempts, firstDelay, maxDelay);
    }

    public GroupSettings maxAttempts(int value) {
        return new GroupSettings(name, isOrdered, value, firstDelay, maxDelay);
    }

    /// Returns a copy with other redelivery delays. The delay starts at `first`, and doubles up to
    /// `max`.
    public GroupSettings delays(Duration first, Duration max) {
        return new GroupSettings(name, isOrdered, maxAttempts, first, max);
    }
}
