package io.althing.tasks.cluster;

import io.althing.client.lease.Lease;
import io.althing.client.lease.Leases;
import io.althing.client.rpc.Rpc;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Renews the lease of a session, and tracks how long the lease is guaranteed to remain valid.
///
/// Unlike [Lease#keepAlive], this class keeps renewing after that time has passed. A cluster
/// without a leader expires no leases, so actors only pause during an outage and keep their state.
final class SessionLease {
    /// How long a process keeps renewing after its lease may have expired. Then it treats the
    /// session as ended, so that its calls do not wait forever.
    private static final long GIVE_UP_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final int RENEWALS_PER_TTL = 5;

    /// The TTL is shortened by 1/50 as a safety margin for clocks that run at different speeds.
    private static final int DRIFT_PARTS = 50;

    private final Rpc rpc;
    private final Leases leases;
    private final Lease lease;
    private volatile long safeUntilNanos;
    private volatile boolean hasEnded;

    SessionLease(Rpc rpc, Duration ttl) {
        this.rpc = rpc;
        this.lease = new Leases(rpc).grant(ttl).await();
        this.leases = new Leases(rpc.withTimeout(lease.ttl()));
        this.safeUntilNanos = System.nanoTime() + lease.remaining().toNanos();
        renew();
    }

    long id() {
        return lease.id();
    }

    Duration ttl() {
        return lease.ttl();
    }

    private void renew() {
        long sentNanos = System.nanoTime();
        if (sentNanos - safeUntilNanos > GIVE_UP_NANOS) {
            hasEnded = true;
        }
        if (hasEnded || rpc.isClosed()) {
            return;
        }
        leases.renew(id()).directly((ttl, failure) -> {
            if (ttl != null) {
                ttl.ifPresentOrElse(each -> extend(sentNanos, each.toNanos()), () -> hasEnded = true);
            }
        });
        rpc.after(ttl().toNanos() / RENEWALS_PER_TTL, this::renew);
    }

    /// Extends the guaranteed lifetime after a renewal, and never shortens it. Synchronized because
    /// responses can arrive out of order.
    private synchronized void extend(long sentNanos, long ttlNanos) {
        long untilNanos = sentNanos + ttlNanos - ttlNanos / DRIFT_PARTS;
        if (untilNanos - safeUntilNanos > 0) {
            safeUntilNanos = untilNanos;
        }
    }

    /// Returns how many milliseconds the lease is guaranteed to last. Returns 0 while it is unknown
    /// whether the lease still exists, and -1 once it has ended.
    long leftMillis() {
        return hasEnded ? -1 : Math.max(0, TimeUnit.NANOSECONDS.toMillis(safeUntilNanos - System.nanoTime()));
    }

    /// Stops the renewals.
    void abandon() {
        hasEnded = true;
    }

    void revoke() {
        lease.close();
    }
}
