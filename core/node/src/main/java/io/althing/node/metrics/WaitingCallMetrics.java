package io.althing.node.metrics;

import java.util.concurrent.atomic.LongAdder;

/// Waiting calls of one kind, and how they ended.
public final class WaitingCallMetrics {
    /// Calls that wait now.
    public final LongAdder waiting = new LongAdder();

    /// The number of calls that were answered, because their condition came true or their timeout
    /// passed.
    public final LongAdder answered = new LongAdder();

    /// The number of calls that the client cancelled.
    public final LongAdder abandoned = new LongAdder();

    /// The number of calls that ended with an error, such as a lost session or a stopping member.
    public final LongAdder failed = new LongAdder();

    /// The waiting time of answered calls.
    public final Histogram seconds = Histogram.doubling(0.001, 20);
}
