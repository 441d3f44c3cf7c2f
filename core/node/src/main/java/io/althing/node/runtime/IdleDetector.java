package io.althing.node.runtime;

import io.althing.node.environment.SerialScheduler;

/// Reports when a member has applied many entries, and then almost none for a second. That is the time for work
/// that makes its next start quick. It sets no timer while little is written. Used on the apply thread only.
final class IdleDetector {
    /// A start replays fewer bytes than these in a tenth of a second.
    private static final long BUSY_BYTES_MIN = 2 << 20;

    private static final long CHECK_NANOS = 1_000_000_000L;
    /// Reports and renewals continue in an idle cluster.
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
