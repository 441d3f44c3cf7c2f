package io.althing.feature.transactions.state.model;

import io.althing.platform.encoding.Validated;

/// When a failed call is made again: first after `firstDelayMillis`, then after twice the time of
/// the last, up to `maxDelayMillis`. Calls are repeated until they succeed.
///
/// @param firstDelayMillis 1 to `maxDelayMillis`
/// @param maxDelayMillis at most [#DELAY_MILLIS_MAX], a day
/// @param stuckAfter a branch counts as stuck after this many failed calls, at least 1; operators see
///     it first
/// @param forwardAttempts after this many failed calls of a step, a saga is rolled back; 0 for never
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

    /// @param failures at least 1
    public long delayMillis(int failures) {
        return Math.min(maxDelayMillis, (long) firstDelayMillis << Math.min(30, failures - 1));
    }
}
