package io.althing.node.condition;

import io.althing.store.StoreView;
import io.althing.store.data.Limit;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Tracks how many bytes each team or user has added since the disks became full. The cluster still
/// accepts new sessions and consumer groups then, and stores them in the disks' reserve. This class
/// limits them, because all teams need that reserve to renew their leases and to delete data.
/// Thread-safe.
public final class DiskReserveUse {
    @Limit(
            of = "sessions and consumer groups that a team adds while the disks are full",
            per = Limit.Per.OWNER,
            unit = Limit.Unit.BYTES)
    private static final long GROWTH_BYTES_MAX = 1 << 20;

    /// For each account, the least that it has stored since the disks became full.
    private final Map<Long, Long> leastBytes = new ConcurrentHashMap<>();

    /// Returns whether the disks are full, and an account has used up its part of their reserve.
    public boolean isUsedUp(StoreView store, long account) {
        if (store.alarms().isEmpty() || !store.fullDisks().refusesNewData()) {
            leastBytes.clear();
            return false;
        }
        long storedBytes = store.account(account).storedBytes;
        return storedBytes - leastBytes.merge(account, storedBytes, Math::min) >= GROWTH_BYTES_MAX;
    }
}
