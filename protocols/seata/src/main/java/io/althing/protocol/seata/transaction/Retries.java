package io.althing.protocol.seata.transaction;

import static io.althing.store.data.Limit.Unit.SECONDS;

import io.althing.platform.error.RequestErrors;
import io.althing.store.data.Limit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Retries requests inside the member. Seata's protocol has no response that means "try later", and
/// its clients fail the application's transaction after any error. Thread-safe.
record Retries(Executor executor) {
    @Limit(
            of = "wait of a Seata request while the member is overloaded",
            per = Limit.Per.REQUEST,
            unit = SECONDS,
            beyond = "the request fails")
    private static final long OVERLOADED_SECONDS_MAX = 5;

    private static final long PAUSE_MILLIS = 250;

    <T> CompletableFuture<T> whileOverloaded(Supplier<CompletableFuture<T>> attempt) {
        return until(
                System.nanoTime() + TimeUnit.SECONDS.toNanos(OVERLOADED_SECONDS_MAX),
                RequestErrors::isOverloaded,
                attempt);
    }

    /// Runs the attempt, and repeats it after a short pause until it succeeds or the deadline has
    /// passed.
    ///
    /// @param deadlineNanos the deadline, as a value of [System#nanoTime]
    /// @param isRetryable decides whether a failure is retried
    @SuppressWarnings("FutureReturnValueIgnored") // The inner future is returned through thenCompose.
    <T> CompletableFuture<T> until(
            long deadlineNanos, Predicate<Throwable> isRetryable, Supplier<CompletableFuture<T>> attempt) {
        return attempt.get().exceptionallyCompose(failure -> {
            if (!isRetryable.test(failure) || System.nanoTime() - deadlineNanos > 0) {
                return CompletableFuture.failedFuture(failure);
            }
            var later = CompletableFuture.delayedExecutor(PAUSE_MILLIS, TimeUnit.MILLISECONDS, executor);
            return CompletableFuture.supplyAsync(() -> until(deadlineNanos, isRetryable, attempt), later)
                    .thenCompose(result -> result);
        });
    }
}
