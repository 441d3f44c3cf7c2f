package io.althing.server.console;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Caches a result for a short time, so that the load on the other members does not grow with the
/// number of open consoles. When the result has expired, one thread computes it again while the
/// other threads wait.
final class SharedResult<T> {
    private final long freshNanos;
    private final Supplier<T> compute;

    @GuardedBy("this")
    private @Nullable T last;

    @GuardedBy("this")
    private long lastNanos;

    SharedResult(Duration fresh, Supplier<T> compute) {
        this.freshNanos = fresh.toNanos();
        this.compute = compute;
    }

    synchronized T get() {
        if (last == null || System.nanoTime() - lastNanos > freshNanos) {
            last = compute.get();
            lastNanos = System.nanoTime();
        }
        return last;
    }
}
