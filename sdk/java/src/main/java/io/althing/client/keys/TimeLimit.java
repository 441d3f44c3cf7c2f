package io.althing.client.keys;

import io.althing.client.error.RefusedException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Tracks the deadline of a transaction or a move, and pauses between its attempts.
final class TimeLimit {
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(500);
    private static final int DOUBLINGS_MAX = 9;

    private final KeysNetwork network;
    private final Duration limit;
    private final long endNanos;

    TimeLimit(KeysNetwork network, Duration limit) {
        this.network = network;
        this.limit = limit;
        this.endNanos = network.nanoTime() + limit.toNanos();
    }

    long leftMillis() {
        return TimeUnit.NANOSECONDS.toMillis(endNanos - network.nanoTime());
    }

    /// Throws if the deadline has passed.
    ///
    /// @param cause the explanation for the error message
    /// @throws RefusedException with the reason `TIMED_OUT` if no time is left
    void check(String cause) {
        if (leftMillis() <= 0) {
            throw new RefusedException(
                    "the time limit of " + limit.toMillis() + " ms has passed, and nothing was written: " + cause,
                    null,
                    "TIMED_OUT");
        }
    }

    /// Waits at random, longer after each attempt, so that transactions do not collide again.
    void pause(int attempt) {
        network.pause(FIRST_PAUSE_NANOS << Math.min(attempt, DOUBLINGS_MAX));
    }
}
