package io.althing.client.keys;

import java.time.Duration;

/// How a transaction over keys runs. Immutable.
///
/// @param timeout for all attempts together, at most 2 minutes. The locks of a client that dies
///     stay for so long
/// @param attemptsMax at least 1
/// @param label shown to operators while the transaction holds or awaits locks; at most 100
///     characters

public record TransactOptions(
        Isolation isolation, boolean isPessimistic, Duration timeout, int attemptsMax, String label) {
    private static final Duration TIMEOUT_MAX = Duration.ofMinutes(2);

    /// The levels of Berenson et al., "A Critique of ANSI SQL Isolation Levels".
    public enum Isolation {
        /// Reads see one snapshot. Of two concurrent transactions that write the same key, one is
        /// repeated. Write skew is possible, unless both read with [KeyTransaction#getForUpdate].
        SNAPSHOT,
        /// Transactions behave as if they ran one after the other, also with keys that are added to
        /// a range.
        SERIALIZABLE
    }

    public TransactOptions {
        if (timeout.isNegative() || timeout.isZero() || timeout.compareTo(TIMEOUT_MAX) > 0 || attemptsMax < 1) {
            throw new IllegalArgumentException("a transaction needs a positive timeout of at most "
                    + TIMEOUT_MAX.toSeconds() + " s and at least 1 attempt, not " + timeout + " and " + attemptsMax);
        }
    }

    /// Serializable and optimistic, with at most 100 attempts in 10 seconds.
    public static TransactOptions defaults() {
        return new TransactOptions(Isolation.SERIALIZABLE, false, Duration.ofSeconds(10), 100, "");
    }

    public TransactOptions withIsolation(Isolation level) {
        return new TransactOptions(level, isPessimistic, timeout, attemptsMax, label);
    }

    /// Locks each key that is written or read for update, so that other transactions wait in turn
    /// and need no repetition. Each lock costs a log entry.
    public TransactOptions pessimistic() {
        return new TransactOptions(isolation, true, timeout, attemptsMax, label);
    }

    public TransactOptions withTimeout(Duration limit) {
        return new TransactOptions(isolation, isPessimistic, limit, attemptsMax, label);
    }

    public TransactOptions withAttemptsMax(int attempts) {
        return new TransactOptions(isolation, isPessimistic, timeout, attempts, label);
    }

    public TransactOptions withLabel(String text) {
        return new TransactOptions(isolation, isPessimistic, timeout, attemptsMax, text);
    }
}
