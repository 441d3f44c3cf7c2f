package io.althing.client.transaction;

import java.time.Duration;

/// When the cluster repeats a failed call. It never gives up a call after the decision; a call that
/// keeps failing is shown to operators.
///
/// @param firstDelay after the first failure. Each further delay is twice as long
/// @param stuckAfter a branch counts as stuck after this many failures in a row
/// @param stepAttempts after this many failures of a step, a saga is rolled back; 0 to try until
///     its timeout
public record RetryPolicy(Duration firstDelay, Duration maxDelay, int stuckAfter, int stepAttempts) {
    /// First after 500 ms, at most every 60 s; stuck after 10 failures; steps are tried until the
    /// timeout.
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
