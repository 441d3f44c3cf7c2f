package io.althing.node.metrics;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/// The commands of one class of work on their way from this member to the leader.
public final class WorkClassMetrics {
    /// Commands that are not in a batch yet.
    public final AtomicInteger waiting = new AtomicInteger();

    /// From the arrival of a request until it is in a batch.
    public final Histogram waits = Histogram.doubling(0.0001, 16);

    /// Commands that were refused because too many were waiting, or for too long.
    public final LongAdder refused = new LongAdder();
}
