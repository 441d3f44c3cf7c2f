package io.althing.client.messaging;

import java.time.Duration;

/// How a consumer gets messages. Immutable.
///
/// @param group the consumers of a group share the messages of a topic
/// @param filter tags, such as `paid || cancelled`; empty for all. It counts for the whole group.
///     While other consumers want messages that it leaves out, this one gets none and logs why
/// @param concurrency how many messages are processed at the same time. While handlers are fast, the consumer
///     prefetches further ones: as many as they finish in 100 ms, at most 4,000. It gives them back to the group
///     when one has waited for a second, or for a tenth of `processingTime` if that is less
/// @param maxBytes of the bodies of messages that are being processed or wait for it in this program
/// @param processingTime a message whose handler takes longer can be delivered to another consumer, too; at
///     most a day
public record ConsumerOptions(String group, String filter, int concurrency, long maxBytes, Duration processingTime) {
    /// @throws IllegalArgumentException if a number is not positive
    public ConsumerOptions {
        if (concurrency < 1 || maxBytes < 1 || processingTime.isNegative() || processingTime.isZero()) {
            throw new IllegalArgumentException("a consumer needs positive numbers, not " + concurrency + ", " + maxBytes
                    + " bytes and " + processingTime);
        }
    }

    /// For 16 messages at a time, 16 MiB and 5 minutes.
    public static ConsumerOptions of(String group) {
        return new ConsumerOptions(group, "", 16, 16 << 20, Duration.ofMinutes(5));
    }

    public ConsumerOptions filter(String value) {
        return new ConsumerOptions(group, value, concurrency, maxBytes, processingTime);
    }

    public ConsumerOptions concurrency(int value) {
        return new ConsumerOptions(group, filter, value, maxBytes, processingTime);
    }

    public ConsumerOptions maxBytes(long value) {
        return new ConsumerOptions(group, filter, concurrency, value, processingTime);
    }

    public ConsumerOptions processingTime(Duration value) {
        return new ConsumerOptions(group, filter, concurrency, maxBytes, value);
    }
}
