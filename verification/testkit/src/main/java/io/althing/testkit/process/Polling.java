package io.althing.testkit.process;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// Waits for conditions with a limit. The pauses between checks grow with the time waited so far:
/// a member needs milliseconds to respond to a request, and many checks would delay what they wait
/// for.
public final class Polling {
    private static final long PAUSE_NANOS_MIN = Duration.ofMillis(20).toNanos();
    private static final long PAUSE_NANOS_MAX = Duration.ofMillis(250).toNanos();

    /// Even a busy machine needs less time, so more is a failure.
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private Polling() {}

    /// @throws AssertionError if the condition is false for 60 s
    public static void await(String what, BooleanSupplier condition) {
        await(what, PATIENCE, condition);
    }

    /// @throws AssertionError if the condition is false for the whole time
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

    /// @param interval the pause between two checks of the condition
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
