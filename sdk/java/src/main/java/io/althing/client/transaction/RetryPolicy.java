package io.althing.client.transaction;

import java.time.Duration;

/// Controls when the cluster retries a failed call to a participant. Once a transaction's outcome
/// is final, the cluster never gives up; it shows operators the calls that keep failing.
///
/// @param firstDelay the delay after the first failure; it doubles after each further failure, up
///     to `maxDelay`
/// @param stuckAfter the number of consecutive failures after which a branch is reported as stuck
/// @param stepAttempts the number of failures of one step after which a saga is rolled back; 0 to
///     retry until the saga times out
public record RetryPolicy(Duration firstDelay, Duration maxDelay, int stuckAfter, int stepAttempts) {
    /// The default policy. Delays grow from 500 ms to 60 s, a branch is stuck after 10 failures,
    /// and saga steps are retried until the timeout.
    public static final RetryPolicy DEFAULT = new RetryPolicy(Duration.ofMillis(500), Duration.ofSeconds(60), 10, 0);

    public RetryPolicy {
        if (firstDelay.toMillis() < 1 || maxDelay.compareTo(firstDelay) < 0 || stuckAfter < 1 || stepAttempts < 0) {
            throw new IllegalArgumentException("delays must be at least 1 ms, the first not longer than the maximum,"
                    + " and numbers of attempts positive: " + firstDelay + ", " + maxDelay + ", " + stuckAfter + ", "
                    + stepAttempts);
        }
    }

    public RetryPolicy stepAttempts(int other) {
        return new RetryPolicy(firstDelay, maxDelay, stuckAfter, other);
    }

    static RetryPolicy of(io.althing.api.v1.RetryPolicy wire) {
        return new RetryPolicy(
                Duration.ofMillis(wire.getFirstDelayMillis()),
                Duration.ofMillis(wire.getMaxDelayMillis()),
                wire.getStuckAfter(),
                wire.getForwardAttempts());
    }

    io.althing.api.v1.RetryPolicy toWire() {
        return io.althing.api.v1.RetryPolicy.newBuilder()
                .setFirstDelayMillis((int) firstDelay.toMillis())
                .setMaxDelayMillis((int) maxDelay.toMillis())
                .setStuckAfter(stuckAfter)
                .setForwardAttempts(stepAttempts)
                .build();
    }
}
