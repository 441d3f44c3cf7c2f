package io.althing.agent.node.api;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Lets threads wait for conditions that other threads change. The lock guards nothing but the
/// order of a check and its signal.
public final class Wakeups {
    public static final Duration FOREVER = Duration.ofDays(36_500);

    /// Call it after each change.
    public synchronized void signal() {
        notifyAll();
    }

    /// Returns whether the condition became true in time. An interrupt ends the wait, too.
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
