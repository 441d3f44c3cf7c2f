package io.althing.platform.read;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.platform.waiting.CallbackExecutor;
import io.althing.platform.waiting.WatchSubscription;
import io.althing.store.data.KeyRange;
import io.althing.store.watch.KeyEvent;
import io.althing.store.watch.StoreWatcher.PollResult;
import io.althing.store.watch.WatchHub;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Pushes the changes of a key range to a listener, from a given revision on. If changes are lost,
/// because of a compaction or because a snapshot has replaced the store, the feed calls
/// [Listener#restart] and continues. It checks no permissions. Thread-safe.
public final class ChangeFeed implements AutoCloseable {
    /// Receives the changes. Calls never overlap, and must not block.
    public interface Listener {
        /// Receives the next changes.
        ///
        /// @param events the events in order; those of one revision are never split across calls
        void changed(List<KeyEvent> events);

        /// Is called when changes have been lost. The listener must read the whole state again.
        ///
        /// @return the revision of the state that it has read; the feed continues after that
        ///     revision
        long restart();
    }

    private final WatchHub hub;
    private final CallbackExecutor executor;
    private final KeyRange range;
    private final Listener listener;

    // The lock is not held during callbacks.
    @GuardedBy("this")
    private @Nullable WatchSubscription watch;

    @GuardedBy("this")
    private boolean isClosed;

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
        open(from);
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

    private synchronized void open(long from) {
        if (!isClosed) {
            watch = new WatchSubscription(hub, executor, range, from, this::receive);
        }
    }

    private void receive(PollResult result) {
        if (result instanceof PollResult.Events events) {
            listener.changed(events.keyEvents());
        } else {
            closeWatch();
            open(listener.restart() + 1);
        }
    }

    private synchronized void closeWatch() {
        if (watch != null) {
            watch.close();
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        closeWatch();
    }
}
