package io.althing.client.watch;

import io.althing.client.error.AlthingException;
import io.althing.client.error.CallInterruptedException;
import io.althing.client.error.ClientClosedException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;

/// Events for a thread that waits for them:
///
/// ```java
/// try (WatchReader reader = althing.watches().read(Watch.prefix("orders/"))) {
///     while (true) {
///         for (WatchEvent event : reader.next()) { … }
///     }
/// }
/// ```
///
/// Only what is read is requested from the server, so a slow reader needs little memory in this
/// process. One thread at a time may read; any may close the reader.
public final class WatchReader implements AutoCloseable {
    private static final Duration FOREVER = Duration.ofDays(36_500);
    private static final long POLL_MILLIS = 100;

    private final BlockingQueue<List<WatchEvent>> events = new SynchronousQueue<>();
    private final BlockingQueue<AlthingException> end = new LinkedBlockingQueue<>();
    private final Watcher watcher;
    private volatile boolean isClosed;

    WatchReader(Watches watches, Watch watch) {
        this.watcher = watches.watch(watch, new WatchListener() {
            @Override
            public void onEvents(List<WatchEvent> batch) {
                offer(batch);
            }

            @Override
            public void onEnd(AlthingException failure) {
                end.add(failure);
            }
        });
    }

    private void offer(List<WatchEvent> batch) {
        try {
            boolean isTaken = false;
            while (!isTaken && !isClosed) {
                isTaken = events.offer(batch, POLL_MILLIS, TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Waits until the watch has started, and returns the first revision whose events it delivers.
    public long started() {
        return watcher.started().await();
    }

    /// Waits for the next events, and returns at least one.
    ///
    /// @throws AlthingException if the watch has ended; see [WatchListener#onEnd]
    /// @throws CallInterruptedException if this thread is interrupted; no event is lost
    public List<WatchEvent> next() {
        return next(FOREVER);
    }

    /// Waits for the next events, at most for `atMost`; returns an empty list on timeout.
    public List<WatchEvent> next(Duration atMost) {
        Duration bounded = atMost.compareTo(FOREVER) < 0 ? atMost : FOREVER;
        long deadlineNanos = System.nanoTime() + bounded.toNanos();
        try {
            while (true) {
                long remaining = deadlineNanos - System.nanoTime();
                long poll = Math.min(remaining, TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
                List<WatchEvent> batch = events.poll(Math.max(poll, 0), TimeUnit.NANOSECONDS);
                if (batch != null) {
                    return batch;
                }
                AlthingException failure = end.peek();
                if (failure != null) {
                    throw failure;
                }
                if (isClosed) {
                    throw new ClientClosedException("the reader was closed", null);
                }
                if (remaining <= 0) {
                    return List.of();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CallInterruptedException("interrupted while waiting for events", e);
        }
    }

    /// Requests a progress report from the member. Then [#deliveredRevision()] advances, even if there were no
    /// events.
    public void requestProgress() {
        watcher.requestProgress();
    }

    /// Returns the revision up to which [#next] has returned all events.
    public long deliveredRevision() {
        return watcher.deliveredRevision();
    }

    @Override
    public void close() {
        isClosed = true;
        watcher.close();
    }
}
