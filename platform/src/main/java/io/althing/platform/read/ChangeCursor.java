package io.althing.platform.read;

import io.althing.platform.error.RequestErrors;
import io.althing.store.data.KeyRange;
import io.althing.store.watch.StoreWatcher;
import io.althing.store.watch.StoreWatcher.PollResult;
import io.althing.store.watch.WatchHub;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Reads the changes of a key range from a given revision on, one batch for each call of [#next].
/// The events include the previous values. A slow reader buffers nothing, because the cursor
/// continues from the store's history. It checks no permissions. Thread-safe.
public final class ChangeCursor implements AutoCloseable {
    private static final int POLL_BYTES_MAX = 128 << 10;

    private final Executor executor;
    private final StoreWatcher watcher;
    private final AtomicReference<@Nullable CompletableFuture<PollResult>> waiting = new AtomicReference<>();
    private final AtomicBoolean isProgressWanted = new AtomicBoolean();

    /// The number of wake-ups that [#deliver] has not handled yet. While it is above 0, `deliver` is
    /// running or scheduled.
    private final AtomicInteger wakeUps = new AtomicInteger();

    /// @param executor reads the changes, and completes the futures
    /// @param from the first revision to report
    public ChangeCursor(WatchHub hub, Executor executor, KeyRange range, long from) {
        this.executor = executor;
        this.watcher = hub.open(range, from, true, true, true, this::wake);
    }

    /// Returns a future of the next batch of events, or of the notice that they have been
    /// compacted. Do not call this again until the future has completed.
    public CompletableFuture<PollResult> next() {
        var result = new CompletableFuture<PollResult>();
        waiting.set(result);
        wake();
        return result;
    }

    /// Requests a progress notification: once all changes so far are delivered, [#next] completes
    /// once with [PollResult.NoEvents].
    public void requestProgress() {
        isProgressWanted.set(true);
        wake();
    }

    private void wake() {
        if (waiting.get() != null && wakeUps.getAndIncrement() == 0) {
            schedule();
        }
    }

    private void schedule() {
        try {
            executor.execute(this::deliver);
        } catch (RejectedExecutionException _) {
            fail(RequestErrors.serverStopped());
        }
    }

    private void deliver() {
        int seen = wakeUps.get();
        var result = waiting.get();
        if (result != null) {
            try {
                PollResult polled = watcher.poll(POLL_BYTES_MAX);
                if (!(polled instanceof PollResult.NoEvents) || isProgressWanted.getAndSet(false)) {
                    waiting.set(null);
                    result.complete(polled);
                }
            } catch (RuntimeException e) {
                fail(e);
            }
        }
        if (wakeUps.addAndGet(-seen) > 0) {
            schedule();
        }
    }

    /// Fails the future that [#next] has returned, if it still waits.
    public void fail(RuntimeException error) {
        var result = waiting.getAndSet(null);
        if (result != null) {
            result.completeExceptionally(error);
        }
    }

    /// Closes the cursor. A pending future from [#next] may then never complete.
    @Override
    public void close() {
        waiting.set(null);
        watcher.close();
    }
}
