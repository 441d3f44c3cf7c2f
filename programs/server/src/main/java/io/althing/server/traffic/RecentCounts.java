package io.althing.server.traffic;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/// By how much a counter grew in each of the last seconds. Any thread; its lock guards the fields.
final class RecentCounts {
    @GuardedBy("this")
    private final long[] seconds = new long[TrafficReport.RECENT_SECONDS];

    @GuardedBy("this")
    private long total;

    /// Ends a second.
    synchronized void record(long newTotal) {
        System.arraycopy(seconds, 1, seconds, 0, seconds.length - 1);
        seconds[seconds.length - 1] = newTotal - total;
        total = newTotal;
    }

    /// Returns the oldest second first.
    synchronized long[] values() {
        return seconds.clone();
    }
}
