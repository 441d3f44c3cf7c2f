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

/// The changes of one range from a revision on. It goes on after a compaction, and after a snapshot has
/// replaced the store. It checks no permission. Any thread.
public final class ChangeFeed implements AutoCloseable {
    /// Its methods are called one after the other, and must not block.
    public interface Listener {
        /// @param events whole revisions, in order
        void changed(List<KeyEvent> events);

        /// Changes are missing, so the listener reads the state again.
        ///
        /// @return the revision of that state; the changes after it follow
        long restart();
    }

    private final WatchHub hub;
    private final CallbackExecutor executor;
    private final KeyRange range;
    private final Listener listener;

    // Guarded by this, which is not held during callbacks.
    @GuardedBy("this")
    private @Nullable WatchSubscription watch;

    @GuardedBy("this")
    private boolean isClosed;

    /// @param from the first revision of interest
    public ChangeFeed(WatchHub hub, Executor executor, KeyRange range, long from, Listener listener) {
        this(hub, CallbackExecutor.on(executor), range, from, listener);
    }

    /// @param executor may call the listener on the thread that applies the log
    public ChangeFeed(WatchHub hub, CallbackExecutor executor, KeyRange range, long from, Listener listener) {
        this.hub = hub;
        this.executor = executor;
        this.range = range;
        this.listener = listener;
        open(from);
    }

    /// Returns a listener that only needs to know that something may have changed.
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
            watch = new WatchSubscription(hub, executor, range, from, true, this::receive);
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
