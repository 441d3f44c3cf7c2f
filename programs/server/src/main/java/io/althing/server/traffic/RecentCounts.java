package io.althing.server.traffic;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/// Records how much a counter has grown in each of the most recent seconds. Thread-safe.
final class RecentCounts {
    @GuardedBy("this")
    private final long[] seconds = new long[TrafficReport.RECENT_SECONDS];

    @GuardedBy("this")
    private long total;

    /// Records the growth during the past second, given the counter's current total.
    synchronized void record(long newTotal) {
        System.arraycopy(seconds, 1, seconds, 0, seconds.length - 1);
        seconds[seconds.length - 1] = newTotal - total;
        total = newTotal;
    }

    /// Returns the growth in each second, oldest first.
    synchronized long[] values() {
        return seconds.clone();
    }
}
