package io.althing.node.metrics;

import java.util.concurrent.atomic.AtomicLong;

/// What has gone wrong while this member applied the log, since its start.
public final class ApplyHealth {
    /// Commands and ends of leases that failed with an exception and were taken back, or that an
    /// operator has skipped.
    public final AtomicLong failures = new AtomicLong();

    /// The index of the entry with the last of them; 0 if there was none.
    public volatile long lastFailureIndex;

    /// Whether the apply thread has been busy with one step for longer than a request may take.
    public volatile boolean isStuck;
}
