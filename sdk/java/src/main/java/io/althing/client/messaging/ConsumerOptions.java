package io.althing.client.messaging;

import java.time.Duration;

/// The options of a message consumer. Immutable.
///
/// @param group the consumer group, whose consumers divide the topic's messages among themselves
/// @param filter the tags to receive, such as `paid || cancelled`; empty for all. The filter
///     applies to the whole group. If it excludes messages that other consumers of the group want,
///     this consumer receives nothing and logs the reason.
/// @param concurrency how many messages are processed at the same time. The consumer also
///     prefetches as many messages as its handlers finish in 100 ms, at most 4,000. It returns the
///     prefetched messages to the group if one of them has waited for a second, or for a tenth of
///     `processingTime` if that is less.
/// @param maxBytes the maximum total size of the message bodies that this consumer is processing or
///     has prefetched
/// @param processingTime the time after which an unacknowledged message can be redelivered to
///     another consumer; at most a day
public record ConsumerOptions(String group, String filter, int concurrency, long maxBytes, Duration processingTime) {
    /// Validates the options.
    ///
    /// @throws IllegalArgumentException if a number is not positive
    public ConsumerOptions {
        if (concurrency < 1 || maxBytes < 1 || processingTime.isNegative() || processingTime.isZero()) {
            throw new IllegalArgumentException("a consumer needs positive numbers, not " + concurrency + ", " + maxBytes
                    + " bytes and " + processingTime);
        }
    }

    /// Returns options with no filter, a concurrency of 16, a limit of 16 MiB and a processing time
    /// of 5 minutes.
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
