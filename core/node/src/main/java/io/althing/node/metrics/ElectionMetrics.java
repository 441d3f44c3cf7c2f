package io.althing.node.metrics;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/// Elections as observed by this member.
public final class ElectionMetrics {
    public final LongAdder preVotes = new LongAdder();
    public final LongAdder votes = new LongAdder();
    public final LongAdder won = new LongAdder();

    /// Whether the member runs on an old copy of its data, and has not rejoined yet.
    public final AtomicBoolean isAbstaining = new AtomicBoolean();

    /// How often this member stopped being the leader, for any reason.
    public final LongAdder steppedDown = new LongAdder();

    /// The time from losing the leader until a leader is known again.
    public final Histogram leaderless = Histogram.doubling(0.01, 14);

    /// The time without a leader, counted only for the elections that this member won.
    public final Histogram leaderlessUntilWon = Histogram.doubling(0.01, 14);

    /// When this member last became the leader, on its monotonic clock.
    public final AtomicLong wonNanos = new AtomicLong();
}
