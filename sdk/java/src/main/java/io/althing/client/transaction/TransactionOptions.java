package io.althing.client.transaction;

import io.althing.api.v1.BeginTransactionRequest;
import io.althing.api.v1.BranchSpec;
import java.time.Duration;
import java.util.List;

/// The options for the transactions that an application begins.
///
/// @param application the application's name, of 1 to 128 characters. Operators see it, and the
///     user needs permissions for `transaction/APPLICATION/ID`.
/// @param timeout the time limit, counted from the start. When it expires, an undecided transaction
///     or an unfinished saga is rolled back. For a prepared message, the cluster instead asks the
///     sender whether it has committed.
public record TransactionOptions(String application, Duration timeout, RetryPolicy retryPolicy) {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /// The options of the application `default`.
    public static final TransactionOptions DEFAULT = of("default");

    public TransactionOptions {
        TransactionIds.check("name of an application", application);
        if (timeout.toMillis() < 1) {
            throw new IllegalArgumentException("the timeout of a transaction must be positive, not " + timeout);
        }
    }

    /// Returns options with a timeout of 60 s and [RetryPolicy#DEFAULT].
    public static TransactionOptions of(String application) {
        return new TransactionOptions(application, TIMEOUT, RetryPolicy.DEFAULT);
    }

    public TransactionOptions timeout(Duration other) {
        return new TransactionOptions(application, other, retryPolicy);
    }

    public TransactionOptions retryPolicy(RetryPolicy other) {
        return new TransactionOptions(application, timeout, other);
    }

    BeginTransactionRequest.Builder toWire(TransactionKind kind, String id, List<BranchSpec> branches) {
        return BeginTransactionRequest.newBuilder()
                .setId(id)
                .setKind(kind.toWire())
                .setApplication(application)
                .setTimeoutMillis(timeout.toMillis())
                .setRetry(retryPolicy.toWire())
                .addAllBranches(branches);
    }
}
