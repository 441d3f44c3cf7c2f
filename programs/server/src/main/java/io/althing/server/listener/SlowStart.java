package io.althing.server.listener;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.node.condition.Warmth;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Admits the gRPC connections of a member that warms up one after the other. Thread-safe.
///
/// Following the log compiles the code that replicates and applies, but not the code that talks to
/// clients. A client that balances over all members, as etcd's does, sends requests to a member as
/// soon as the HTTP/2 handshake is complete, and uses the other members until then. So the member
/// delays handshakes until it has caught up, and then doubles the number of admitted connections
/// every two seconds. It cannot tell whether a client knows other members, so all delays end after
/// a few seconds in any case.
final class SlowStart {
    /// gRPC's clients wait 20 s for a handshake.
    static final long DELAY_NANOS_MAX = TimeUnit.SECONDS.toNanos(12);

    static final long DOUBLING_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Warmth warmth;
    private final LongSupplier nanoTime;
    private final long endNanos;

    @GuardedBy("this")
    private boolean isCaughtUp;

    @GuardedBy("this")
    private long caughtUpNanos;

    @GuardedBy("this")
    private long admitted;

    /// Creates the slow start when the ports open.
    SlowStart(Warmth warmth, LongSupplier nanoTime) {
        this.warmth = warmth;
        this.nanoTime = nanoTime;
        this.endNanos = nanoTime.getAsLong() + DELAY_NANOS_MAX;
    }

    /// Reports that the member has applied the entries that were committed when it started.
    synchronized void caughtUp() {
        isCaughtUp = true;
        caughtUpNanos = nanoTime.getAsLong();
    }

    /// Returns whether a new connection may complete its handshake now, and counts it if so.
    /// Otherwise the connection must ask again later.
    boolean admit() {
        long nowNanos = nanoTime.getAsLong();
        return warmth.state() != Warmth.State.WARMING_UP || nowNanos - endNanos >= 0 || takeTurn(nowNanos);
    }

    private synchronized boolean takeTurn(long nowNanos) {
        if (!isCaughtUp || admitted + 1 > Math.pow(2, (double) (nowNanos - caughtUpNanos) / DOUBLING_NANOS)) {
            return false;
        }
        admitted++;
        return true;
    }
}
