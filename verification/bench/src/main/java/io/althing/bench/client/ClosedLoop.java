package io.althing.bench.client;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;

/// Runs an asynchronous task many times, with a limited number in flight. Each completion starts
/// the next execution.
public final class ClosedLoop {
    private final int times;
    private final IntFunction<CompletionStage<?>> task;
    private final AtomicInteger begun = new AtomicInteger();
    private final AtomicInteger left;
    private final CompletableFuture<Void> end = new CompletableFuture<>();

    private ClosedLoop(int times, IntFunction<CompletionStage<?>> task) {
        this.times = times;
        this.task = task;
        this.left = new AtomicInteger(times);
    }

    /// Runs the task `times` times, with at most `underWay` in flight, and waits until all have
    /// completed.
    ///
    /// @param what the name of the task, for error messages
    /// @param task starts one execution, given its number; numbers start at 0
    /// @return the duration in seconds
    /// @throws IOException if an execution fails or the time limit is exceeded
    public static double run(
            String what, int times, int underWay, double limitSeconds, IntFunction<CompletionStage<?>> task)
            throws IOException {
        ClosedLoop loop = new ClosedLoop(times, task);
        long fromNanos = System.nanoTime();
        for (int i = 0; i < underWay; i++) {
            loop.next();
        }
        TimedWait.get(what, limitSeconds, loop.end);
        return Timing.secondsSince(fromNanos);
    }

    private void next() {
        int number = begun.getAndIncrement();
        if (number < times && !end.isDone()) {
            task.apply(number).whenComplete((_, cause) -> {
                if (cause != null) {
                    end.completeExceptionally(cause);
                } else if (left.decrementAndGet() == 0) {
                    end.complete(null);
                } else {
                    next();
                }
            });
        }
    }
}
