package io.althing.protocol.redis.connection;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Counts and logs the writes that are refused because the Redis feature has reached its quota.
/// Thread-safe.
final class QuotaRefusals {
    private static final System.Logger LOG = System.getLogger(QuotaRefusals.class.getName());
    private static final long WARNING_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final AtomicLong count = new AtomicLong();
    private final AtomicLong nextWarningNanos = new AtomicLong(System.nanoTime());

    void report() {
        long total = count.incrementAndGet();
        long due = nextWarningNanos.get();
        long nowNanos = System.nanoTime();
        if (nowNanos - due >= 0 && nextWarningNanos.compareAndSet(due, nowNanos + WARNING_PAUSE_NANOS)) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Redis'' keys have reached their quota, and this member has refused {0} writes since its start. A"
                            + " tenth above the quota is kept for locks. Keys are never evicted: give cached keys an"
                            + " expiry, delete keys, or raise the quota with --feature-quota-bytes redis=BYTES",
                    total);
        }
    }

    long count() {
        return count.get();
    }
}
