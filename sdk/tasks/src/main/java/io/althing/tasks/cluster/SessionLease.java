package io.althing.tasks.cluster;

import io.althing.client.lease.Lease;
import io.althing.client.lease.Leases;
import io.althing.client.rpc.Rpc;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Renews the lease of a session and knows for how long it certainly lasts.
///
/// Unlike [Lease#keepAlive], it goes on after that time. A cluster without a leader ends no lease, so
/// actors only pause during an outage, and keep their state.
final class SessionLease {
    /// A process that is cut off for longer gives up, so that its calls end.
    private static final long GIVE_UP_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final int RENEWALS_PER_TTL = 5;

    /// One part of so many is subtracted for clocks that differ in speed.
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

    /// Synchronized because responses can overtake each other.
    private synchronized void extend(long sentNanos, long ttlNanos) {
        long untilNanos = sentNanos + ttlNanos - ttlNanos / DRIFT_PARTS;
        if (untilNanos - safeUntilNanos > 0) {
            safeUntilNanos = untilNanos;
        }
    }

    /// Returns 0 while it is unknown whether the lease exists, and -1 once it has ended.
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
