package io.althing.bench.client;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Passes a failure from the clients' thread to the trial's thread, which receives it as an
/// exception from `await`.
public final class AsyncFailures {
    public static final double LIMIT_SECONDS = 300;

    private final CompletableFuture<IOException> first = new CompletableFuture<>();

    /// Records a failure. Only the first one is kept, because later ones usually result from it.
    public void fail(String what, @Nullable Throwable cause) {
        first.complete(new IOException(cause == null ? what : what + ": " + cause.getMessage(), cause));
    }

    /// Waits for `end` to complete, for at most [#LIMIT_SECONDS].
    ///
    /// @param missing supplies the error message for the case that `end` fails or times out
    /// @throws IOException if a client has failed, `end` fails, or the time limit passes
    public void await(CompletableFuture<?> end, Supplier<String> missing) throws IOException {
        await(end, LIMIT_SECONDS, missing);
    }

    public void await(CompletableFuture<?> end, double seconds, Supplier<String> missing) throws IOException {
        try {
            Object come = CompletableFuture.anyOf(first, end).get((long) (seconds * 1e3), TimeUnit.MILLISECONDS);
            if (come instanceof IOException failure) {
                throw new IOException(failure.getMessage(), failure);
            }
        } catch (ExecutionException e) {
            throw new IOException(missing.get() + ": " + e.getMessage(), e);
        } catch (TimeoutException e) {
            throw new IOException(missing.get() + " after " + (long) seconds + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
