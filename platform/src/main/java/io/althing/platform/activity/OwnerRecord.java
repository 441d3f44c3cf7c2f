package io.althing.platform.activity;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.store.data.Limit;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/// The records of the clients of one team, or of all clients without a team. Its share of the memory
/// does not depend on what other owners do, so they can neither evict its records nor be noticed
/// through them. Thread-safe.
public final class OwnerRecord {
    @Limit(of = "slow requests that a member lists for a team", per = Limit.Per.OWNER, beyond = "the newest are listed")
    public static final int SLOW_MAX = 256;

    private static final int SLOW_ENTRY_BYTES = 1_536;

    /// Tables are not summed up below this size. Whole clients are dropped instead.
    private static final int NAMES_MIN = 16;

    /// The name of the team; empty for the clients without a team.
    final String team;

    final Map<ClientId, ClientRecord> clients = new ConcurrentHashMap<>();

    private final AtomicLong recordBytes = new AtomicLong();
    private final AtomicLong openBytes = new AtomicLong();
    private final AtomicLong lostUntilMillis = new AtomicLong();
    private final AtomicLong lostOpenUses = new AtomicLong();
    private final AtomicBoolean isTrimming = new AtomicBoolean();

    /// Five eighths are for the records, two for the open uses, and one for the slow requests.
    private volatile long shareBytes;

    /// The slow requests of each protocol, the newest first.
    @GuardedBy("this")
    private final Map<String, ArrayDeque<SlowCall>> slow = new TreeMap<>();

    @GuardedBy("this")
    private int slowCount;

    @GuardedBy("this")
    private long slowTotal;

    OwnerRecord(String team, long shareBytes) {
        this.team = team;
        this.shareBytes = shareBytes;
    }

    /// Returns the name of the team; empty for the clients without a team.
    public String team() {
        return team;
    }

    /// Returns the last activity that was dropped for lack of memory, in milliseconds since 1970;
    /// 0 if none was.
    public long lostUntilMillis() {
        return lostUntilMillis.get();
    }

    /// Returns whether a client was dropped that still follows or holds something.
    public boolean hasLostOpenUses() {
        return lostOpenUses.get() > 0;
    }

    /// Returns the latest slow requests, the newest first.
    public synchronized List<SlowCall> slow() {
        return slow.values().stream()
                .flatMap(ArrayDeque::stream)
                .sorted(Comparator.comparingLong(SlowCall::endedMillis).reversed())
                .toList();
    }

    /// Returns the number of all slow requests, including those that are no longer listed.
    public synchronized long slowTotal() {
        return slowTotal;
    }

    synchronized void add(SlowCall call) {
        slowTotal++;
        slow.computeIfAbsent(call.client().protocol(), _ -> new ArrayDeque<>()).addFirst(call);
        slowCount++;
        while (slowCount > Math.clamp(shareBytes / 8 / SLOW_ENTRY_BYTES, 1, SLOW_MAX)) {
            // Remove from the longest list, so that one protocol cannot displace the others.
            Collections.max(slow.values(), Comparator.comparingInt(ArrayDeque::size))
                    .removeLast();
            slowCount--;
        }
    }

    synchronized long bytes() {
        return recordBytes.get() + openBytes.get() + (long) slowCount * SLOW_ENTRY_BYTES;
    }

    void resize(long bytes) {
        shareBytes = bytes;
        trimIfFull();
    }

    void charge(long bytes) {
        recordBytes.addAndGet(bytes);
    }

    /// Reserves the memory of an open use, and returns whether it fits.
    boolean reserveOpen(long bytes) {
        if (openBytes.addAndGet(bytes) <= shareBytes / 4) {
            return true;
        }
        releaseOpen(bytes);
        return false;
    }

    void releaseOpen(long bytes) {
        openBytes.addAndGet(-bytes);
    }

    void noteLoss(long lastMillis, int openUses) {
        lostUntilMillis.accumulateAndGet(lastMillis, Math::max);
        lostOpenUses.addAndGet(openUses);
    }

    /// Notes the end of an open use whose client was dropped.
    void closeLost(long nowMillis) {
        noteLoss(nowMillis, -1);
    }

    /// Frees an eighth of the records' memory if it is used up. The caller must hold no lock of a
    /// [ClientRecord].
    ///
    /// It first sums up the largest tables, so that a client with many names cannot displace one
    /// with few. Only then does it drop clients, beginning with those that were idle longest.
    void trimIfFull() {
        long bytesMax = shareBytes / 8 * 5;
        if (recordBytes.get() <= bytesMax || !isTrimming.compareAndSet(false, true)) {
            return;
        }
        try {
            long target = bytesMax / 8 * 7;
            for (int size = NameTable.NAMES_MAX / 2; size >= NAMES_MIN && recordBytes.get() > target; size /= 2) {
                for (var each = clients.values().iterator(); each.hasNext() && recordBytes.get() > target; ) {
                    each.next().shrinkTo(size);
                }
            }
            if (recordBytes.get() > target) {
                dropIdleClients(target);
            }
        } finally {
            isTrimming.set(false);
        }
    }

    private void dropIdleClients(long targetBytes) {
        // Copy the times, because they can change during the sort.
        var byAge = clients.values().stream()
                .map(each -> Map.entry(each.activeUntilMillis(), each))
                .sorted(Map.Entry.comparingByKey())
                .iterator();
        while (recordBytes.get() > targetBytes && byAge.hasNext()) {
            ClientRecord oldest = byAge.next().getValue();
            clients.remove(oldest.id);
            oldest.drop();
        }
    }
}
