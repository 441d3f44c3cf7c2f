package io.althing.platform.waiting;

import io.althing.node.Member;
import io.althing.store.data.KeyRange;
import io.althing.store.watch.StoreWatcher;
import io.althing.store.watch.StoreWatcher.PollResult;
import io.althing.store.watch.WatchHub;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A watch of a range for a call that waits. Events are passed to the callback one batch after the
/// other, on the threads of the `CallbackExecutor`.
public final class WatchSubscription implements AutoCloseable {
    private static final int POLL_BYTES_MAX = 256 << 10;

    private final WatchHub hub;
    private final CallbackExecutor callbackExecutor;
    private final Consumer<PollResult> each;
    private final StoreWatcher storeWatcher;

    /// The number of wake-ups since the last run saw 0. Above 0 a run is active or scheduled.
    /// Starts with 1: the watcher may wake this before the constructor has finished.
    private final AtomicInteger due = new AtomicInteger(1);

    private volatile boolean isClosed;

    /// @param from the first revision of interest
    /// @param each receives events, or that they were compacted; never [PollResult.NoEvents]
    public WatchSubscription(
            Member member,
            CallbackExecutor callbackExecutor,
            KeyRange range,
            long from,
            boolean withPuts,
            Consumer<PollResult> each) {
        this(member.watches(), callbackExecutor, range, from, withPuts, each);
    }

    /// For other keyspaces than that of clients' keys.
    public WatchSubscription(
            WatchHub hub,
            CallbackExecutor callbackExecutor,
            KeyRange range,
            long from,
            boolean withPuts,
            Consumer<PollResult> each) {
        this.hub = hub;
        this.callbackExecutor = callbackExecutor;
        this.each = each;
        this.storeWatcher = hub.open(range, from, withPuts, true, false, this::wake);
        begin();
    }

    /// Usually there are no events yet. If there are, the callback must not run before the
    /// constructor has returned.
    private void begin() {
        PollResult pollResult = storeWatcher.bufferedEvents() == 0 ? storeWatcher.poll(POLL_BYTES_MAX) : null;
        if (!(pollResult instanceof PollResult.NoEvents)) {
            schedule(() -> turn(pollResult));
        } else if (due.decrementAndGet() > 0) {
            schedule(() -> turn(null));
        }
    }

    private void wake() {
        if (due.getAndIncrement() > 0) {
            return;
        }
        if (isClosed || callbackExecutor.runsInline(hub, storeWatcher)) {
            turnHere();
        } else {
            schedule(() -> turn(null));
        }
    }

    private void turnHere() {
        try {
            turn(null);
        } catch (RuntimeException e) {
            // The exception belongs to this call and must not stop the applying thread.
            schedule(() -> {
                throw e;
            });
        }
    }

    private void schedule(Runnable turn) {
        try {
            callbackExecutor.executor().execute(turn);
        } catch (RejectedExecutionException _) {
            // The protocols are closed, and all calls with them.
            isClosed = true;
        }
    }

    /// @param taken events that were polled already; null for none
    private void turn(@Nullable PollResult taken) {
        int seen = due.get();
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
        } else if (due.addAndGet(-seen) > 0) {
            schedule(() -> turn(null));
        }
    }

    private static boolean isAll(PollResult pollResult) {
        return !(pollResult instanceof PollResult.Events events) || events.isAll();
    }

    /// Any thread, also within the callback.
    @Override
    public void close() {
        isClosed = true;
        wake();
    }
}
