package io.althing.node.metrics;

import java.util.concurrent.atomic.LongAdder;

/// The metrics of the snapshots that go in one direction between this member and one peer. At most
/// one such transfer runs at a time.
public final class PeerTransferMetrics {
    public final LongAdder completed = new LongAdder();
    public final LongAdder failed = new LongAdder();

    /// The time of completed transfers.
    public final Histogram duration = Histogram.doubling(0.1, 10);

    private volatile boolean isActive;
    private volatile long beganAtNanos;

    void begun(long nowNanos) {
        beganAtNanos = nowNanos;
        isActive = true;
    }

    void completed(long nowNanos) {
        completed.increment();
        duration.observe(nowNanos - beganAtNanos);
        isActive = false;
    }

    void failed() {
        failed.increment();
        isActive = false;
    }

    public boolean isActive() {
        return isActive;
    }
}
