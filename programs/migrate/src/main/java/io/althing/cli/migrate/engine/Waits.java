package io.althing.cli.migrate.engine;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;

/// Methods that pause, wait for futures and run tasks in parallel. They throw an [IOException] if
/// the thread is interrupted, so a migration handles that like any other failure.
public final class Waits {
    private Waits() {}

    public static InterruptedIOException interrupted() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("interrupted");
    }

    public static void pause(Duration time) throws InterruptedIOException {
        LockSupport.parkNanos(time.toNanos());
        if (Thread.currentThread().isInterrupted()) {
            throw interrupted();
        }
    }

    /// Returns the result of a future, or throws its failure.
    public static <T> T result(Future<T> future) throws IOException {
        try {
            return future.get();
        } catch (InterruptedException _) {
            throw interrupted();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException unchecked) {
                throw unchecked;
            }
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        }
    }

    /// Work for one element of a collection.
    public interface Task<E, T> {
        T run(E element) throws IOException;
    }

    /// Runs a task for each element on at most `threads` threads, and returns the results in order.
    public static <E, T> List<T> each(Collection<E> elements, int threads, Task<E, T> task) throws IOException {
        return all(
                elements.stream()
                        .<Callable<T>>map(element -> () -> task.run(element))
                        .toList(),
                threads);
    }

    /// Runs tasks on at most `threads` threads, and returns their results in order.
    public static <T> List<T> all(List<Callable<T>> tasks, int threads) throws IOException {
        try (ExecutorService pool =
                Executors.newFixedThreadPool(threads, Thread.ofVirtual().factory())) {
            try {
                List<T> results = new ArrayList<>();
                for (Future<T> each : tasks.stream().map(pool::submit).toList()) {
                    results.add(result(each));
                }
                return results;
            } finally {
                pool.shutdownNow();
            }
        }
    }

    public static boolean hasPassed(Duration time, long sinceNanos) {
        return System.nanoTime() - sinceNanos >= time.toNanos();
    }
}
