package io.althing.feature.kubernetes.controller.node;

import java.util.concurrent.TimeUnit;

/// How long one leader has heard nothing from a node. It counts only the time in which the leader was
/// running, by its monotonic clock: a new leader begins at 0, and a pause counts as a short time.
final class NodeSilence {
    /// How often the silence is measured within a grace period.
    private static final int CHECKS = 8;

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

    /// Must be called every [#checkMillis].
    boolean exceeds(long graceMillis, long nowNanos) {
        long passedMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos - checkedNanos);
        checkedNanos += TimeUnit.MILLISECONDS.toNanos(passedMillis);
        silentMillis += Math.min(passedMillis, 2 * checkMillis(graceMillis));
        return silentMillis >= graceMillis;
    }
}
