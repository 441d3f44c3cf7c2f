package io.althing.platform.waiting;

import io.althing.store.data.KeyRange;
import io.althing.store.watch.StoreWatcher;
import io.althing.store.watch.StoreWatcher.PollResult;
import io.althing.store.watch.WatchHub;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Watches a range of keys, and passes the events to a callback in batches. Calls of the callback
/// never overlap, and the [CallbackExecutor] chooses their thread.
public final class WatchSubscription implements AutoCloseable {
    private static final int POLL_BYTES_MAX = 256 << 10;

    private final WatchHub hub;
    private final CallbackExecutor callbackExecutor;
    private final Consumer<PollResult> each;
    private final StoreWatcher storeWatcher;

    /// The number of wake-ups that [#deliver] has not handled yet. While it is above 0, `deliver` is
    /// running or scheduled. It starts at 1, because the watcher may call [#wake] before the
    /// constructor has finished.
    private final AtomicInteger wakeUps = new AtomicInteger(1);

    private volatile boolean isClosed;

    /// Starts to watch the keyspace of `hub`: the ordinary keys, or those of a state machine module.
    ///
    /// @param from the first revision to report
    /// @param each receives the events, or the notice that they were compacted; never
    ///     [PollResult.NoEvents]
    public WatchSubscription(
            WatchHub hub, CallbackExecutor callbackExecutor, KeyRange range, long from, Consumer<PollResult> each) {

        this.hub = hub;
        this.callbackExecutor = callbackExecutor;
        this.each = each;
        this.storeWatcher = hub.open(range, from, true, true, false, this::wake);
        begin();
    }

    /// Polls for the first time. Usually there are no events yet. If there are, they go to the
    /// executor, so that the constructor never calls the callback itself.
    private void begin() {
        PollResult pollResult = storeWatcher.bufferedEvents() == 0 ? storeWatcher.poll(POLL_BYTES_MAX) : null;
        if (!(pollResult instanceof PollResult.NoEvents)) {
            schedule(() -> deliver(pollResult));
        } else if (wakeUps.decrementAndGet() > 0) {
            schedule(() -> deliver(null));
        }
    }

    private void wake() {
        if (wakeUps.getAndIncrement() > 0) {
            return;
        }
        if (isClosed || callbackExecutor.runsInline(hub, storeWatcher)) {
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
            callbackExecutor.executor().execute(task);
        } catch (RejectedExecutionException _) {
            // The executor has stopped because the member is shutting down, and all calls have already ended.
            isClosed = true;
        }
    }

    /// Delivers all pending events to the callback, or closes the watcher if this subscription is
    /// closed.
    ///
    /// @param taken events that were already polled; null for none
    private void deliver(@Nullable PollResult taken) {
        int seen = wakeUps.get();
        PollResult pollResult = taken;
        while (!isClosed) {
            if (pollResult == null) {
                pollResult = storeWatcher.poll(POLL_BYTES_MAX);
            }
            if (!(pollResult instanceof PollResult.NoEvents)) {
                each.accept(pollResult);
            }
            if (isAll(pollResult)) {
                break;
            }
            pollResult = null;
        }
        if (isClosed) {
            storeWatcher.close();
        } else if (wakeUps.addAndGet(-seen) > 0) {
            schedule(() -> deliver(null));
        }
    }

    private static boolean isAll(PollResult pollResult) {
        return !(pollResult instanceof PollResult.Events events) || events.isAll();
    }

    /// Stops the watch. May be called from any thread, including from within the callback.
    @Override
    public void close() {
        isClosed = true;
        wake();
    }
}
