package io.althing.platform.waiting;

import io.althing.store.watch.StoreWatcher;
import io.althing.store.watch.WatchHub;
import java.util.concurrent.Executor;

/// Chooses the thread for the callbacks of watches. Normally they run on separate threads, so that
/// they do not delay the thread that applies the log. Very short callbacks, such as the hand-over
/// of a lock, may run directly on the applying thread, because waking another thread would take
/// longer.
public final class CallbackExecutor {
    /// The maximum number of callbacks that run on the applying thread for one revision. A lock has
    /// only one next holder, but a barrier can release thousands of clients.
    private static final int WATCHERS_MAX = 8;

    private static final long EVENTS_MAX = 32;

    private final Executor threads;
    private final boolean mayRunInline;

    // Only the applying thread uses the following fields.
    private long revision;
    private int watchers;

    private CallbackExecutor(Executor threads, boolean mayRunInline) {
        this.threads = threads;
        this.mayRunInline = mayRunInline;
    }

    /// Creates an executor that always runs callbacks on `threads`. Use it for callbacks that may
    /// take long.
    public static CallbackExecutor on(Executor threads) {
        return new CallbackExecutor(threads, false);
    }

    /// Creates an executor that may run callbacks on the applying thread, and otherwise on
    /// `threads`. The callbacks must take only microseconds, and must never block or read from the
    /// disk.
    public static CallbackExecutor inlineOrOn(Executor threads) {
        return new CallbackExecutor(threads, true);
    }

    /// Decides whether a watcher's callback runs on the calling thread. That requires the watcher
    /// to have its events in memory, in which case the caller is the applying thread.
    public boolean runsInline(WatchHub hub, StoreWatcher storeWatcher) {
        long events = storeWatcher.bufferedEvents();
        if (!mayRunInline || events < 0 || events > EVENTS_MAX) {
            return false;
        }
        if (hub.revision() != revision) {
            revision = hub.revision();
            watchers = 0;
        }
        return watchers++ < WATCHERS_MAX;
    }

    public Executor executor() {
        return threads;
    }
}
