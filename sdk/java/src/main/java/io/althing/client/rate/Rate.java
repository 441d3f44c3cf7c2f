package io.althing.client.rate;

import java.time.Duration;

/// A rate limit that all clients share. Permits become available evenly over each period, and
/// unused permits accumulate up to a burst.
///
/// @param permits the number of permits per period, 1 to 1,000,000,000
/// @param period the length of the period, 1 ms to 1,000,000 s
/// @param burst the maximum number of permits that are available at once after an idle time, 1 to
///     1,000,000,000
public record Rate(long permits, Duration period, long burst) {
    private static final long PERMITS_MAX = 1_000_000_000;
    private static final Duration PERIOD_MAX = Duration.ofSeconds(1_000_000);

    public Rate {
        check("permits", permits);
        check("burst", burst);
        if (period.toMillis() < 1 || period.compareTo(PERIOD_MAX) > 0) {
            throw new IllegalArgumentException("the period must be 1 ms to " + PERIOD_MAX + ", not " + period);
        }
    }

    private static void check(String what, long number) {
        if (number < 1 || number > PERMITS_MAX) {
            throw new IllegalArgumentException(what + " must be 1 to " + PERMITS_MAX + ", not " + number);
        }
    }

    /// Returns a rate of `permits` per period, with a burst of the same size.
    public static Rate of(long permits, Duration period) {
        return new Rate(permits, period, permits);
    }

    /// Returns a rate of `permits` per second, with a burst of the same size.
    public static Rate perSecond(long permits) {
        return of(permits, Duration.ofSeconds(1));
    }

    /// Returns a copy with another burst. A burst of 1 spaces all permits evenly.
    public Rate burst(long other) {
        return new Rate(permits, period, other);
    }

    /// Returns the number of permits that become available in this time.
    double in(long nanos) {
        return nanos * (double) permits / period.toNanos();
    }

    /// Returns the time in which `count` permits become available.
    long nanosFor(long count) {
        return (long) (count * (double) period.toNanos() / permits);
    }
}
