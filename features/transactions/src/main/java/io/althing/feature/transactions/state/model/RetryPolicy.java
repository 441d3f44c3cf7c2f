package io.althing.feature.transactions.state.model;

import io.althing.platform.encoding.Validated;

/// Defines when a failed call is retried. The first delay is `firstDelayMillis`, and each further
/// delay is twice as long, up to `maxDelayMillis`. Calls are retried until they succeed, unless
/// `forwardAttempts` applies.
///
/// @param firstDelayMillis the first delay; 1 to `maxDelayMillis`
/// @param maxDelayMillis the longest delay; at most [#DELAY_MILLIS_MAX], which is a day
/// @param stuckAfter the number of failed calls after which a branch is reported to operators as
///     stuck; at least 1
/// @param forwardAttempts the number of failed calls of a step after which a saga is rolled back; 0
///     for never
public record RetryPolicy(int firstDelayMillis, int maxDelayMillis, int stuckAfter, int forwardAttempts)
        implements Validated {
    public static final int DELAY_MILLIS_MAX = 86_400_000;

    public static final RetryPolicy DEFAULT = new RetryPolicy(500, 60_000, 10, 0);

    @Override
    public void validate() {
        if (firstDelayMillis < 1
                || maxDelayMillis < firstDelayMillis
                || maxDelayMillis > DELAY_MILLIS_MAX
                || stuckAfter < 1
                || forwardAttempts < 0) {
            throw new IllegalArgumentException("a retry needs a first delay of at least 1 ms, a greatest delay of"
                    + " at least that and at most " + DELAY_MILLIS_MAX
                    + " ms, and positive numbers of attempts, not " + firstDelayMillis + ", " + maxDelayMillis
                    + ", " + stuckAfter + ", " + forwardAttempts);
        }
    }

    /// Returns the delay before the next attempt.
    ///
    /// @param failures the number of failed attempts so far; at least 1
    public long delayMillis(int failures) {
        return Math.min(maxDelayMillis, (long) firstDelayMillis << Math.min(30, failures - 1));
    }
}
