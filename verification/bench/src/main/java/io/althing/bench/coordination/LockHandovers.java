package io.althing.bench.coordination;

import io.althing.bench.client.Timing;
import io.althing.client.concurrent.Background;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.HdrHistogram.Histogram;

/// Lets clients compete for one lock, and measures how long it takes to pass from one holder to the
/// next. Thread-safe.
final class LockHandovers {
    /// Completes with the first failure.
    private final CompletableFuture<Void> failure = new CompletableFuture<>();

    private final Histogram micros = new Histogram(3);
    private boolean isCounting;
    private long givenBackNanos = System.nanoTime();
    private CompletableFuture<Long> givenBackRevision = CompletableFuture.completedFuture(0L);

    /// Adds a client, which acquires the lock again after each release.
    void join(BenchLock benchLock) {
        benchLock.acquire().thenCompose(held -> release(benchLock, held)).whenComplete((_, cause) -> {
            if (cause != null) {
                failure.completeExceptionally(cause);
            } else if (!failure.isDone()) {
                join(benchLock);
            }
        });
    }

    private synchronized CompletionStage<Long> release(BenchLock benchLock, BenchLock.Held held) {
        long nowNanos = System.nanoTime();
        if (isCounting) {
            micros.recordValue((nowNanos - givenBackNanos) / 1_000);
        }
        givenBackNanos = nowNanos;
        Background.logFailure(givenBackRevision.thenAccept(before -> check(before, held.revision())));
        CompletionStage<Long> released = benchLock.release(held);
        givenBackRevision = released.toCompletableFuture();
        return released;
    }

    /// Checks mutual exclusion: the new holder's revision must not precede the previous release.
    /// Times could not prove this, because holders release the lock at once.
    private void check(long released, long held) {
        if (held < released) {
            failure.completeExceptionally(new IllegalStateException("two clients held the lock at once: one from"
                    + " revision " + held + " on, the one before until " + released));
        }
    }

    /// Records hand-overs from now on.
    synchronized void count() {
        isCounting = true;
    }

    synchronized boolean isEmpty() {
        return micros.getTotalCount() == 0;
    }

    /// Stops recording, and returns the hand-over times in microseconds. Each lasts from a release
    /// request until the next holder receives its grant.
    synchronized Histogram counted() {
        isCounting = false;
        return micros;
    }

    /// Lets the clients run for a while.
    ///
    /// @return the duration in seconds
    double measure(double seconds) throws IOException {
        long fromNanos = System.nanoTime();
        try {
            failure.get((long) (seconds * 1e3), TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
            // The timeout is the expected outcome: no client has failed.
        } catch (ExecutionException e) {
            throw new IOException("locking: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
        return Timing.secondsSince(fromNanos);
    }
}
