package io.althing.feature.kubernetes.controller.node;

import java.util.concurrent.TimeUnit;

/// Measures how long the current leader has received no heartbeat from a node. It uses the
/// monotonic clock, and counts only the time in which the leader was running. A new leader starts
/// at 0, and a long pause of the leader counts as only two check intervals.
final class NodeSilence {
    /// The number of checks within one grace period.
    private static final int CHECKS = 8;

    /// The revision of the last change of the node or of its Lease that has been taken into
    /// account.
    long revision;

    private long checkedNanos;
    private long silentMillis;
    private boolean wasHeard;

    NodeSilence(long nowNanos) {
        checkedNanos = nowNanos;
    }

    void heard(long nowNanos) {
        checkedNanos = nowNanos;
        silentMillis = 0;
        wasHeard = true;
    }

    /// Returns whether this leader has received a heartbeat.
    boolean wasHeard() {
        return wasHeard;
    }

    static long checkMillis(long graceMillis) {
        return graceMillis / CHECKS;
    }

    /// Adds the time since the last call, and returns whether the node has been silent for the
    /// grace period. Call it at intervals of [#checkMillis].
    boolean exceeds(long graceMillis, long nowNanos) {
        long passedMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos - checkedNanos);
        checkedNanos += TimeUnit.MILLISECONDS.toNanos(passedMillis);
        silentMillis += Math.min(passedMillis, 2 * checkMillis(graceMillis));
        return silentMillis >= graceMillis;
    }
}
