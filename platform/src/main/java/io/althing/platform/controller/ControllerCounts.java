package io.althing.platform.controller;

import java.util.concurrent.atomic.LongAdder;

/// What one controller has done at this member, over all terms. Any thread may read it.
final class ControllerCounts {
    final LongAdder passes = new LongAdder();
    final LongAdder failures = new LongAdder();
    volatile boolean isRunning;
}
