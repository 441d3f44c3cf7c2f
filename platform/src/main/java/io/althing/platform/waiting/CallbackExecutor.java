package io.althing.platform.waiting;

import io.althing.store.watch.StoreWatcher;
import io.althing.store.watch.WatchHub;
import java.util.concurrent.Executor;

/// Runs the callbacks of watches: in general on separate threads, so that they do not delay the
/// thread that applies entries. Very short callbacks run on the applying thread itself, because
/// another thread takes longer to wake up; the hand-over of a lock is one.
public final class CallbackExecutor {
    /// Most callbacks that run on the applying thread for one publication: a lock has one next
    /// holder, but a barrier releases thousands of clients.
    private static final int WATCHERS_MAX = 8;

    private static final long EVENTS_MAX = 32;

    private final Executor threads;
    private final boolean isShortcut;

    // Used by the applying thread only.
    private long revision;
    private int watchers;

    private CallbackExecutor(Executor threads, boolean isShortcut) {
        this.threads = threads;
        this.isShortcut = isShortcut;
    }

    /// For callbacks that may take long.
    public static CallbackExecutor on(Executor threads) {
        return new CallbackExecutor(threads, false);
    }

    /// For callbacks that never block, do not read from the disk, and take microseconds.
    public static CallbackExecutor inlineOrOn(Executor threads) {
        return new CallbackExecutor(threads, true);
    }

    /// Whether the callback runs on the calling thread. This is the applying thread if the watcher
    /// has events in memory.
    boolean runsInline(WatchHub hub, StoreWatcher storeWatcher) {
        long events = storeWatcher.bufferedEvents();
        if (!isShortcut || events < 0 || events > EVENTS_MAX) {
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
