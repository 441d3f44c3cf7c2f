package io.althing.bench.harness;

import io.althing.testkit.load.LoadDriver;
import io.althing.testkit.load.LoadDriver.Request;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Runs a request at one speed, and records its outcomes in windows of time.
public final class LoadMeter {
    /// The largest accepted ratio of failed to successful requests.
    private static final double FAILURES_MAX = 0.01;

    private final double perSecond;
    private final List<LoadWindow> windows = new CopyOnWriteArrayList<>();
    private final LongAdder successes = new LongAdder();
    private final LongAdder failures = new LongAdder();
    private final LoadDriver driver;
    private volatile @Nullable Throwable lastFailure;

    /// Starts the clients, and returns when the first request has ended.
    ///
    /// @param perSecond the fixed rate, or 0 for full speed
    public LoadMeter(Turn turn, Request request, int clients, double perSecond) {
        this.perSecond = perSecond;
        this.driver = turn.own(new LoadDriver(clients, perSecond, request, this::record));
        Polling.await("the first response", () -> successes.sum() + failures.sum() > 0);
    }

    private void record(long dueNanos, @Nullable Throwable failure) {
        long nowNanos = System.nanoTime();
        windows.forEach(window -> window.record(dueNanos, nowNanos, failure == null));
        if (failure == null) {
            successes.increment();
        } else {
            lastFailure = failure;
            failures.increment();
        }
    }

    /// Opens a window, which the caller must end.
    public LoadWindow begin() {
        var window = new LoadWindow(perSecond, System.nanoTime());
        windows.add(window);
        return window;
    }

    public LoadWindow measure(double seconds) {
        return measure(List.of(this), seconds).getFirst();
    }

    /// Returns a window of each meter for the next seconds. It is extended until each has an
    /// outcome, because a short window could be empty on a busy machine.
    public static List<LoadWindow> measure(List<LoadMeter> meters, double seconds) {
        List<LoadWindow> open = meters.stream().map(LoadMeter::begin).toList();
        // At a fixed rate, at least one request must be due within the window.
        Turn.pause(meters.stream()
                .filter(each -> each.perSecond > 0)
                .mapToDouble(each -> 1 / each.perSecond)
                .reduce(seconds, Math::max));
        Polling.await("a response", () -> open.stream().allMatch(each -> each.successes() + each.failures() > 0));
        open.forEach(window -> window.end(System.nanoTime()));
        return open;
    }

    /// Stops the clients, waits for the last responses, and returns the number of failures.
    ///
    /// @throws IOException if more than 1 % of the requests have failed
    public long finish() throws IOException {
        driver.finish();
        if (failures.sum() > FAILURES_MAX * successes.sum()) {
            throw new IOException(failures + " requests failed and " + successes + " succeeded: " + lastFailure);
        }
        return failures.sum();
    }

    /// Works like [#finish], but accepts any number of failures.
    public void stop() {
        driver.finish();
    }
}
