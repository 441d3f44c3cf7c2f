package io.althing.testkit.process;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// Polls a condition until it is true or a timeout expires. The pause between checks grows with the
/// time already waited, because frequent checks would slow down the member that the test is waiting
/// for.
public final class Polling {
    private static final long PAUSE_NANOS_MIN = Duration.ofMillis(20).toNanos();
    private static final long PAUSE_NANOS_MAX = Duration.ofMillis(250).toNanos();

    /// The default timeout. It is long enough for a busy machine, so exceeding it counts as a
    /// failure.
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private Polling() {}

    /// Blocks until [System#nanoTime] has reached a value. This is for loads that keep a schedule.
    /// A test waits for a condition instead.
    public static void pauseUntil(long nanos) {
        while (nanos - System.nanoTime() > 0) {
            LockSupport.parkNanos(nanos - System.nanoTime());
        }
    }

    /// Waits until the condition is true. `what` describes the condition in the failure message.
    ///
    /// @throws AssertionError if the condition stays false for 60 s
    public static void await(String what, BooleanSupplier condition) {
        await(what, TIMEOUT, condition);
    }

    /// Waits until the condition is true. `what` describes the condition in the failure message.
    ///
    /// @throws AssertionError if the condition stays false for the whole `limit`
    public static void await(String what, Duration limit, BooleanSupplier condition) {
        if (!isTrueWithin(limit, condition)) {
            throw new AssertionError("not within " + limit.toSeconds() + " s: " + what);
        }
    }

    public static boolean isTrueWithin(Duration limit, BooleanSupplier condition) {
        long startNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            long waitedNanos = System.nanoTime() - startNanos;
            if (waitedNanos >= limit.toNanos()) {
                return false;
            }
            LockSupport.parkNanos(Math.clamp(waitedNanos / 10, PAUSE_NANOS_MIN, PAUSE_NANOS_MAX));
        }
        return true;
    }

    /// Returns whether the condition becomes true within `limit`.
    ///
    /// @param interval the fixed pause between two checks of the condition
    public static boolean isTrueWithin(Duration limit, Duration interval, BooleanSupplier condition) {
        long endNanos = System.nanoTime() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - endNanos >= 0) {
                return false;
            }
            LockSupport.parkNanos(interval.toNanos());
        }
        return true;
    }
}
