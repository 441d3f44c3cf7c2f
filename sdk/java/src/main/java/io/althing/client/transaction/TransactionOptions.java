package io.althing.client.transaction;

import java.time.Duration;

/// Options of the transactions that a program begins.
///
/// @param application for people and permissions: a user needs permissions for
///     `transaction/APPLICATION/ID`; 1 to 128 characters
/// @param timeout from the beginning. A transaction without a decision is rolled back then, and so
///     is a saga that is not done. The sender of a message is asked then
public record TransactionOptions(String application, Duration timeout, RetryPolicy retryPolicy) {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    public TransactionOptions {
        TransactionIds.check("name of an application", application);
        if (timeout.toMillis() < 1) {
            throw new IllegalArgumentException("the timeout of a transaction must be positive, not " + timeout);
        }
    }

    /// 60 s, [RetryPolicy#DEFAULT].
    public static TransactionOptions of(String application) {
        return new TransactionOptions(application, TIMEOUT, RetryPolicy.DEFAULT);
    }

    public TransactionOptions timeout(Duration other) {
        return new TransactionOptions(application, other, retryPolicy);
    }

    public TransactionOptions retryPolicy(RetryPolicy other) {
        return new TransactionOptions(application, timeout, other);
    }
}
