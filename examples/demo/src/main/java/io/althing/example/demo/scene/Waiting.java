package io.althing.example.demo.scene;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/// Helpers that sleep, and that poll for conditions for which the clients offer no notification.
public final class Waiting {
    /// The time after which a call counts as failed, and is repeated.
    public static final Duration CALL_LIMIT = Duration.ofSeconds(10);

    private Waiting() {}

    public static void pause(Duration time) {
        long endNanos = System.nanoTime() + time.toNanos();
        for (long left = time.toNanos(); left > 0; left = endNanos - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }

    /// Polls until the condition is true.
    ///
    /// @throws TimeoutException if the condition is still false after [#CALL_LIMIT]
    public static void until(String what, Callable<Boolean> condition) throws Exception {
        long endNanos = System.nanoTime() + CALL_LIMIT.toNanos();
        while (!condition.call()) {
            if (System.nanoTime() - endNanos >= 0) {
                throw new TimeoutException("not within " + CALL_LIMIT.toSeconds() + " s: " + what);
            }
            pause(Duration.ofMillis(50));
        }
    }
}
