package io.althing.client.rate;

import io.althing.client.rpc.ScheduledTask;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A caller that waits for permits. The lock of its limiter guards the fields.
final class PendingAcquire {
    static final long FOREVER = Long.MAX_VALUE;

    final CompletableFuture<Boolean> result = new CompletableFuture<>();
    final long wanted;
    long has;

    /// When the oldest of the permits counted in `has` were requested from the cluster.
    long hasSinceNanos;

    /// The task that ends the wait on timeout; null if there is no timeout.
    volatile @Nullable ScheduledTask end;

    private final long sinceNanos;
    private final long atMostNanos;

    PendingAcquire(long wanted, long sinceNanos, long atMostNanos) {
        this.wanted = wanted;
        this.sinceNanos = sinceNanos;
        this.atMostNanos = atMostNanos;
    }

    long missing() {
        return wanted - has;
    }

    boolean isTooLate(long nanos) {
        return atMostNanos != FOREVER && nanos - sinceNanos > atMostNanos;
    }
}
