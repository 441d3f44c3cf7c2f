package io.althing.client.rate;

import java.time.Duration;

/// A rate that all clients share: a number of permits in each period, evenly spread, and a burst
/// after an idle time.
///
/// @param permits per period; 1 to 1,000,000,000
/// @param period 1 ms to 1,000,000 s
/// @param burst the most permits at one moment after an idle time; 1 to 1,000,000,000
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

    /// `permits` per period, with a burst of the same size.
    public static Rate of(long permits, Duration period) {
        return new Rate(permits, period, permits);
    }

    /// `permits` per second, with a burst of the same size.
    public static Rate perSecond(long permits) {
        return of(permits, Duration.ofSeconds(1));
    }

    /// The same rate with another burst; 1 for an even rate from the first permit on.
    public Rate burst(long other) {
        return new Rate(permits, period, other);
    }

    /// The number of permits in this time.
    double in(long nanos) {
        return nanos * (double) permits / period.toNanos();
    }

    /// The time for this number of permits.
    long nanosFor(long count) {
        return (long) (count * (double) period.toNanos() / permits);
    }
}
