package io.althing.client.counter;

import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import java.time.Duration;

/// A barrier that blocks clients until it is lifted.
public final class DistributedBarrier {
    private final DistributedNumber number;

    public DistributedBarrier(DistributedNumber number) {
        this.number = number;
    }

    /// Raises the barrier. Completes with true if it was not raised before.
    public Answer<Boolean> raise() {
        return number.set(1).map(before -> before == 0);
    }

    /// Lifts the barrier, so that all waiting clients continue. Completes with true if it was
    /// raised.
    public Answer<Boolean> lift() {
        return number.set(0).map(before -> before != 0);
    }

    /// Waits until the barrier is lifted.
    public Answer<Boolean> passed() {
        return number.atMost(0, Rpc.FOREVER);
    }

    /// Waits until the barrier is lifted, at most for `atMost`; completes with false on timeout.
    public Answer<Boolean> passed(Duration atMost) {
        return number.atMost(0, atMost);
    }
}
