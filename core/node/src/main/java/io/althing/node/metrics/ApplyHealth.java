package io.althing.node.metrics;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Metrics of the failures that occurred while this member applied the log, since its start.
public final class ApplyHealth {
    /// The number of commands and lease-end handlers that threw an exception and were rolled back,
    /// or that an operator has skipped.
    public final AtomicLong failures = new AtomicLong();

    /// The index of the log entry with the latest such failure; 0 if there was none.
    public volatile long lastFailureIndex;

    /// Whether the apply thread has been busy with one step for longer than a request may take.
    public volatile boolean isStuck;

    /// The number of features whose controllers hang in their work on an object.
    public final AtomicInteger stuckControllers = new AtomicInteger();
}
