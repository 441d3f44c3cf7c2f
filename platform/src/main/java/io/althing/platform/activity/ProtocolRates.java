package io.althing.platform.activity;

import java.util.concurrent.atomic.LongAdder;

/// Counts the reads and the writes of one protocol at one member. Thread-safe.
public final class ProtocolRates {
    private final LongAdder reads = new LongAdder();
    private final LongAdder writes = new LongAdder();

    ProtocolRates() {}

    void count(boolean isWrite) {
        (isWrite ? writes : reads).increment();
    }

    /// Returns the number of requests that have read or begun to follow a name, and written none.
    public long reads() {
        return reads.sum();
    }

    /// Returns the number of requests that have written or acquired a name.
    public long writes() {
        return writes.sum();
    }
}
