package io.althing.node.metrics;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/// The metrics of the commands of one priority class, while they wait at this member to be sent to
/// the leader.
public final class WorkClassMetrics {
    /// Commands that are not in a batch yet.
    public final AtomicInteger waiting = new AtomicInteger();

    /// The time from the arrival of a request until it is put into a batch.
    public final Histogram waits = Histogram.doubling(0.0001, 16);

    /// The number of commands that were refused because too many were waiting, or because they
    /// waited too long.
    public final LongAdder refused = new LongAdder();
}
