package io.althing.platform.controller;

import java.util.concurrent.atomic.LongAdder;

/// The metrics of one controller at this member, accumulated over all terms. Any thread may read
/// them.
final class ControllerCounts {
    final LongAdder passes = new LongAdder();
    final LongAdder failures = new LongAdder();
    volatile boolean isRunning;
}
