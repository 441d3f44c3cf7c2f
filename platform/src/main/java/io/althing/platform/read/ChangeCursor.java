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

/// The changes of one range from a revision on, with the pairs before them, for a reader that asks for
/// each batch. A slow reader holds no memory: it continues from the store's history. It checks no
/// permission. Any thread.
public final class ChangeCursor implements AutoCloseable {
    private static final int POLL_BYTES_MAX = 128 << 10;

    private final Executor executor;
    private final StoreWatcher watcher;
    private final AtomicReference<@Nullable CompletableFuture<PollResult>> waiting = new AtomicReference<>();
    private final AtomicBoolean isProgressWanted = new AtomicBoolean();

    /// The number of wake-ups since the last turn began. Above 0 a turn is active or scheduled.
    private final AtomicInteger due = new AtomicInteger();

    /// @param executor reads the changes, and completes the futures
    /// @param from the first revision of interest
    public ChangeCursor(WatchHub hub, Executor executor, KeyRange range, long from) {
        this.executor = executor;
        this.watcher = hub.open(range, from, true, true, true, this::wake);
    }

    /// Returns the next events, or that they are compacted. Call it again only after its result.
    public CompletableFuture<PollResult> next() {
        var result = new CompletableFuture<PollResult>();
        waiting.set(result);
        wake();
        return result;
    }

    /// Lets [#next] return [PollResult.NoEvents] once, as soon as all changes are delivered.
    public void requestProgress() {
        isProgressWanted.set(true);
        wake();
    }

    private void wake() {
        if (waiting.get() != null && due.getAndIncrement() == 0) {
            schedule();
        }
    }

    private void schedule() {
        try {
            executor.execute(this::turn);
        } catch (RejectedExecutionException _) {
            fail(RequestErrors.serverStopped());
        }
    }

    private void turn() {
        int seen = due.get();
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
        if (due.addAndGet(-seen) > 0) {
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

    /// A future that still waits may never complete.
    @Override
    public void close() {
        waiting.set(null);
        watcher.close();
    }
}
