package io.althing.protocol.etcd;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.platform.activity.RequestActivity;
import io.althing.protocol.etcd.message.EtcdNames;
import io.althing.store.StoreView;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/// Reports the keys of renewed leases to the views of who uses what. A provider writes its key only
/// once, so without this, it would seem to have stopped using the key a day later.
///
/// Reading the keys costs more than the renewal, so each lease is reported about once an hour.
/// Thread-safe.
final class RenewedKeys {
    private static final long PERIOD_NANOS = Duration.ofHours(1).toNanos();

    /// A member with more leases begins the next period earlier.
    private static final int REMEMBERED_LEASES = 20_000;

    private static final int REPORTED_KEYS = 100;

    @GuardedBy("this")
    private final Set<Long> reported = new HashSet<>();

    @GuardedBy("this")
    private long periodBeganNanos = System.nanoTime();

    /// Reports that a client has renewed a lease. May block.
    void report(StoreView store, long lease, RequestActivity activity) {
        if (isFirstInPeriod(lease)) {
            store.leaseKeys(lease).stream()
                    .limit(REPORTED_KEYS)
                    .forEach(key -> EtcdNames.reportRenewal(key, lease, activity));
        }
    }

    private synchronized boolean isFirstInPeriod(long lease) {
        long now = System.nanoTime();
        if (now - periodBeganNanos >= PERIOD_NANOS || reported.size() >= REMEMBERED_LEASES) {
            reported.clear();
            periodBeganNanos = now;
        }
        return reported.add(lease);
    }
}
