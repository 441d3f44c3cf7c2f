package io.althing.store.share;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/// Counts what each owner holds of a capacity, and admits more by the rule of
/// [FairShares#isReached]. Thread-safe.
public final class FairSlots {
    private final long max;

    @GuardedBy("this")
    private final Map<String, Long> byOwner = new LinkedHashMap<>();

    @GuardedBy("this")
    private long total;

    public FairSlots(long max) {
        this.max = max;
    }

    public boolean isFullFor(String owner) {
        return isFullFor(owner, 0);
    }

    /// Returns whether an owner would be refused even after `freed` slots had become free.
    public synchronized boolean isFullFor(String owner, long freed) {
        return FairShares.isReached(max, total - freed, owner.equals(FairShares.NO_OWNER) ? 0 : heldBy(owner));
    }

    /// Takes one slot if the owner's share allows it.
    public synchronized boolean tryAcquire(String owner) {
        if (isFullFor(owner)) {
            return false;
        }
        add(owner, 1);
        return true;
    }

    public void release(String owner) {
        add(owner, -1);
    }

    /// Counts an amount without a check. A negative amount releases capacity.
    public synchronized void add(String owner, long amount) {
        total += amount;
        if (byOwner.merge(owner, amount, Long::sum) == 0) {
            byOwner.remove(owner);
        }
    }

    public synchronized long heldBy(String owner) {
        return byOwner.getOrDefault(owner, 0L);
    }

    public synchronized long total() {
        return total;
    }

    /// Returns the owner who holds the most. At least one slot must be in use.
    public synchronized String largestOwner() {
        return Collections.max(byOwner.entrySet(), Map.Entry.comparingByValue()).getKey();
    }
}
