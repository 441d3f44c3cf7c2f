package io.althing.client.keys;

import java.time.Duration;

/// The options of a transaction over keys. Immutable.
///
/// @param timeout the time limit for all attempts together, at most 2 minutes. If the client
///     crashes, its locks remain until this time is up. The steps of `Althing.process` are limited by
///     their processing time instead.
/// @param attemptsMax the maximum number of attempts; at least 1
/// @param label a description that operators see while the transaction holds or waits for locks; at
///     most 100 characters
public record TransactOptions(
        Isolation isolation, boolean isPessimistic, Duration timeout, int attemptsMax, String label) {
    private static final Duration TIMEOUT_MAX = Duration.ofMinutes(2);

    /// The isolation levels, as defined by Berenson et al., "A Critique of ANSI SQL Isolation
    /// Levels".
    public enum Isolation {
        /// Reads see one snapshot. If two concurrent transactions write the same key, one of them
        /// is retried. Write skew is possible: each can change a key that the other has only read,
        /// unless both read with [KeyTransaction#getForUpdate].
        SNAPSHOT,
        /// Transactions behave as if they ran one after the other. This also covers keys that are
        /// inserted into a scanned range.
        SERIALIZABLE
    }

    public TransactOptions {
        if (timeout.isNegative() || timeout.isZero() || timeout.compareTo(TIMEOUT_MAX) > 0 || attemptsMax < 1) {
            throw new IllegalArgumentException("a transaction needs a positive timeout of at most "
                    + TIMEOUT_MAX.toSeconds() + " s and at least 1 attempt, not " + timeout + " and " + attemptsMax);
        }
    }

    /// Returns options for a serializable, optimistic transaction with at most 100 attempts in 10
    /// seconds.
    public static TransactOptions defaults() {
        return new TransactOptions(Isolation.SERIALIZABLE, false, Duration.ofSeconds(10), 100, "");
    }

    public TransactOptions withIsolation(Isolation level) {
        return new TransactOptions(level, isPessimistic, timeout, attemptsMax, label);
    }

    /// Returns options that lock each key that is written or read for update. Competing
    /// transactions then queue instead of retrying. Each lock costs one replicated write.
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
