package io.althing.server.console;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Caches a result for a short time, so that the load on the other members does not grow with the
/// number of open consoles. When the result has expired, one thread computes it again while the
/// other threads wait.
final class SharedResult<T> {
    private final long freshNanos;
    private final Supplier<T> compute;

    /// Guards the fields below.
    private final ReentrantLock lock = new ReentrantLock();

    @GuardedBy("lock")
    private @Nullable T last;

    @GuardedBy("lock")
    private long lastNanos;

    SharedResult(Duration fresh, Supplier<T> compute) {
        this.freshNanos = fresh.toNanos();
        this.compute = compute;
    }

    T get() {
        lock.lock();
        try {
            if (last == null || System.nanoTime() - lastNanos > freshNanos) {
                last = compute.get();
                lastNanos = System.nanoTime();
            }
            return last;
        } finally {
            lock.unlock();
        }
    }
}
