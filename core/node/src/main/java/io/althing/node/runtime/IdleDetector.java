package io.althing.node.runtime;

import io.althing.node.environment.SerialScheduler;

/// Detects when a member has applied many entries and then almost none for a second. That is a good
/// moment for maintenance of the store, after which a restart has less to replay. The detector
/// begins to check each second only after 2 MiB were applied, so an idle member is not woken. Used
/// on the apply thread only.
final class IdleDetector {
    /// The number of bytes that must be applied before an idle period is reported. With less, a
    /// restart replays the log within a tenth of a second anyway.
    private static final long BUSY_BYTES_MIN = 2 << 20;

    private static final long CHECK_NANOS = 1_000_000_000L;
    /// A second with at most this many applied bytes counts as idle. It is not zero, because
    /// periodic reports and renewals go on in an idle cluster.
    private static final long IDLE_BYTES_PER_CHECK_MAX = 16 << 10;

    private final SerialScheduler scheduler;
    private final Runnable onIdle;
    private long bytesSinceIdle;
    private boolean isCheckScheduled;

    IdleDetector(SerialScheduler scheduler, Runnable onIdle) {
        this.scheduler = scheduler;
        this.onIdle = onIdle;
    }

    void applied(long bytes) {
        bytesSinceIdle += bytes;
        if (!isCheckScheduled && bytesSinceIdle >= BUSY_BYTES_MIN) {
            isCheckScheduled = true;
            checkLater();
        }
    }

    private void checkLater() {
        long bytesBefore = bytesSinceIdle;
        scheduler.schedule(CHECK_NANOS, () -> {
            if (bytesSinceIdle - bytesBefore > IDLE_BYTES_PER_CHECK_MAX) {
                checkLater();
            } else {
                isCheckScheduled = false;
                bytesSinceIdle = 0;
                onIdle.run();
            }
        });
    }
}
