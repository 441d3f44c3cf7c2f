package io.althing.platform.read;

import io.althing.platform.waiting.CallbackExecutor;
import io.althing.store.data.KeyRange;
import io.althing.store.watch.KeyEvent;
import io.althing.store.watch.StoreWatcher;
import io.althing.store.watch.StoreWatcher.PollResult;
import io.althing.store.watch.WatchHub;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Pushes the changes of a key range to a listener, from a given revision on. If changes are lost,
/// because of a compaction or because a snapshot has replaced the store, the feed calls
/// [Listener#restart] and continues. It checks no permissions. Thread-safe.
public final class ChangeFeed implements AutoCloseable {
    private static final int POLL_BYTES_MAX = 256 << 10;

    /// Receives the changes. Calls never overlap, and must not block.
    public interface Listener {
        /// Receives the next changes.
        ///
        /// @param events the events in order; those of one revision are never split across calls
        void changed(List<KeyEvent> events);

        /// Is called when changes have been lost. The listener must read the whole state again. A
        /// listener that can only read asynchronously closes this feed, and opens a new one later.
        ///
        /// @return the revision of the state that it has read; the feed continues after that
        ///     revision
        long restart();
    }

    private final WatchHub hub;
    private final CallbackExecutor executor;
    private final KeyRange range;
    private final Listener listener;

    /// The number of wake-ups that [#deliver] has not handled yet. While it is above 0, `deliver` is
    /// running or scheduled. It starts at 1, because the watcher may call [#wake] before the
    /// constructor has finished.
    private final AtomicInteger wakeUps = new AtomicInteger(1);

    private volatile StoreWatcher watcher;
    private volatile boolean isClosed;

    /// Starts a feed that calls the listener on `executor`.
    ///
    /// @param from the first revision to report
    public ChangeFeed(WatchHub hub, Executor executor, KeyRange range, long from, Listener listener) {
        this(hub, CallbackExecutor.on(executor), range, from, listener);
    }

    /// Starts a feed whose executor may call the listener directly on the thread that applies the
    /// log.
    public ChangeFeed(WatchHub hub, CallbackExecutor executor, KeyRange range, long from, Listener listener) {
        this.hub = hub;
        this.executor = executor;
        this.range = range;
        this.listener = listener;
        this.watcher = open(from);
        begin();
    }

    /// Returns a listener that ignores the events, and only runs `wake` when something may have
    /// changed.
    ///
    /// @param revision returns the revision of the latest state
    public static Listener waking(Runnable wake, LongSupplier revision) {
        return new Listener() {
            @Override
            public void changed(List<KeyEvent> events) {
                wake.run();
            }

            @Override
            public long restart() {
                long known = revision.getAsLong();
                wake.run();
                return known;
            }
        };
    }

    private StoreWatcher open(long from) {
        return hub.open(range, from, true, true, false, this::wake);
    }

    /// Polls for the first time. Usually there are no events yet. If there are, they go to the
    /// executor, so that the constructor never calls the listener itself.
    private void begin() {
        PollResult polled = watcher.bufferedEvents() == 0 ? watcher.poll(POLL_BYTES_MAX) : null;
        if (!(polled instanceof PollResult.NoEvents)) {
            schedule(() -> deliver(polled));
        } else if (wakeUps.decrementAndGet() > 0) {
            schedule(() -> deliver(null));
        }
    }

    private void wake() {
        if (wakeUps.getAndIncrement() > 0) {
            return;
        }
        if (isClosed || executor.runsInline(hub, watcher)) {
            deliverInline();
        } else {
            schedule(() -> deliver(null));
        }
    }

    private void deliverInline() {
        try {
            deliver(null);
        } catch (RuntimeException e) {
            // Rethrow on the executor: the exception belongs to this call, and must not stop the applying thread.
            schedule(() -> {
                throw e;
            });
        }
    }

    private void schedule(Runnable task) {
        try {
            executor.executor().execute(task);
        } catch (RejectedExecutionException _) {
            // The executor has stopped because the member is shutting down, and all calls have already ended.
            isClosed = true;
        }
    }

    /// Delivers all pending events to the listener, or closes the watcher if this feed is closed.
    ///
    /// @param taken a result that was already polled; null for none
    private void deliver(@Nullable PollResult taken) {
        int seen = wakeUps.get();
        for (PollResult next = taken; !isClosed; next = null) {
            PollResult polled = next == null ? watcher.poll(POLL_BYTES_MAX) : next;
            if (polled instanceof PollResult.Compacted) {
                restart();
                return;
            }
            if (!(polled instanceof PollResult.Events events)) {
                break;
            }
            listener.changed(events.keyEvents());
            // A result that was polled earlier may be older than the wake-ups that this run handles.
            if (events.isAll() && next == null) {
                break;
            }
        }
        if (isClosed) {
            watcher.close();
        } else if (wakeUps.addAndGet(-seen) > 0) {
            schedule(() -> deliver(null));
        }
    }

    /// Replaces the watcher, which has lost changes.
    private void restart() {
        watcher.close();
        long revision = listener.restart();
        // Forget the old watcher's wake-ups. A later call of `close` counts a new one.
        wakeUps.set(1);
        if (!isClosed) {
            watcher = open(revision + 1);
            begin();
        }
    }

    /// Stops the feed. May be called from any thread, and also by the listener.
    @Override
    public void close() {
        isClosed = true;
        wake();
    }
}
