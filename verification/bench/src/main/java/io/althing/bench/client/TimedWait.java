package io.althing.bench.client;

import io.althing.testkit.process.Polling;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Waits for futures and conditions with a time limit. Timeouts and failures are thrown as
/// [IOException].
public final class TimedWait {
    /// The polling interval. It is short, because it limits the precision of measurements.
    private static final Duration INTERVAL = Duration.ofMillis(10);

    /// How much longer than requested a pause may take on a busy machine before it fails.
    private static final double PAUSE_LIMIT_SECONDS = 60;

    private TimedWait() {}

    /// Waits for a future, and returns its result.
    ///
    /// @param what describes the awaited condition, for error messages
    public static <A> A get(String what, double limitSeconds, CompletableFuture<A> future) throws IOException {
        try {
            return future.get((long) (limitSeconds * 1e3), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IOException(what + ": " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new IOException(what + ": not within " + limitSeconds + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    public static void pause(double seconds) throws IOException {
        get(
                "a pause",
                seconds + PAUSE_LIMIT_SECONDS,
                new CompletableFuture<Void>().completeOnTimeout(null, (long) (seconds * 1e3), TimeUnit.MILLISECONDS));
    }

    /// Repeats a query until its result is accepted. A failed query is repeated too.
    ///
    /// @param what the awaited condition, for error messages
    /// @return the first accepted result
    public static <A> A until(String what, double limitSeconds, Supplier<A> query, Predicate<A> isAccepted)
            throws IOException {
        AtomicReference<@Nullable A> accepted = new AtomicReference<>();
        AtomicReference<@Nullable StatusRuntimeException> failure = new AtomicReference<>();
        Polling.isTrueWithin(Duration.ofMillis((long) (limitSeconds * 1e3)), INTERVAL, () -> {
            try {
                A result = query.get();
                failure.set(null);
                accepted.set(isAccepted.test(result) ? result : null);
            } catch (StatusRuntimeException e) {
                failure.set(e);
            }
            return accepted.get() != null;
        });
        A result = accepted.get();
        if (result != null) {
            return result;
        }
        StatusRuntimeException last = failure.get();
        throw new IOException(
                what + ": not within " + limitSeconds + " s" + (last == null ? "" : "; " + last.getMessage()), last);
    }
}
