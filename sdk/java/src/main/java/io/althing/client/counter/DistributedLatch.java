package io.althing.client.counter;

import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import java.time.Duration;

/// A latch that opens when it is counted down to zero.
public final class DistributedLatch {
    private final DistributedNumber number;

    public DistributedLatch(DistributedNumber number) {
        this.number = number;
    }

    /// Sets the count if it is currently zero. Completes with false, and changes nothing, if the
    /// latch is still counting down.
    public Answer<Boolean> arm(long count) {
        if (count < 1) {
            throw new IllegalArgumentException("the count of a latch must be at least 1, not " + count);
        }
        return number.compareAndSet(0, count);
    }

    /// Decrements the count. Completes with the remaining count.
    public Answer<Long> countDown() {
        return number.countDown(1);
    }

    /// Returns the remaining count.
    public Answer<Long> count() {
        return number.get();
    }

    /// Waits until the count is zero.
    public Answer<Boolean> opened() {
        return number.atMost(0, Rpc.FOREVER);
    }

    /// Waits until the count is zero, at most for `atMost`; completes with false on timeout.
    public Answer<Boolean> opened(Duration atMost) {
        return number.atMost(0, atMost);
    }
}
