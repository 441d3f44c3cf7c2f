package io.althing.agent.node.api;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Lets threads wait for conditions that other threads change. Its lock only prevents lost signals
/// and does not guard the data, so a condition must read thread-safe state.
public final class Wakeups {
    public static final Duration FOREVER = Duration.ofDays(36_500);

    /// Wakes all waiting threads, so that they check their conditions again. Call it after each
    /// change.
    public synchronized void signal() {
        notifyAll();
    }

    /// Waits until the condition is true. Returns false if the timeout passes first, or if the
    /// thread is interrupted.
    public synchronized boolean await(BooleanSupplier condition, Duration timeout) {
        long endNanos = System.nanoTime() + Math.min(TimeUnit.NANOSECONDS.convert(timeout), FOREVER.toNanos());
        try {
            while (!condition.getAsBoolean()) {
                long leftNanos = endNanos - System.nanoTime();
                if (leftNanos <= 0) {
                    return false;
                }
                TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
            }
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
