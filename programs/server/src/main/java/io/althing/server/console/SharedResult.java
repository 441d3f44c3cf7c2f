package io.althing.server.console;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A result that all consoles share for a while, so that their number does not matter to the other
/// members. One thread computes it, and the others wait.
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
