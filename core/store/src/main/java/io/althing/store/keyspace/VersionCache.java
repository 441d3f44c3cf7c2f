package io.althing.store.keyspace;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.encoding.RollingHash;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// Caches recently used versions of all keyspaces with their values, so that the next read need not
/// go to the engine.
///
/// A version never changes, so an entry cannot become stale. A newer version of a key takes the
/// slot of the older one, so a key that is written often does not evict others. Thread-safe; if two
/// threads store entries at the same time, one may be lost and is simply read again.
public final class VersionCache {
    /// Heap that a version takes besides its key and value.
    private static final int OVERHEAD_BYTES = 160;

    /// The number of adjacent slots in which a key can be stored (the cache's associativity).
    private static final int WAYS = 4;

    /// A value is cached only if this many of its size would fit, because it evicts small ones.
    private static final int VALUES_MIN = 256;

    private static final int BYTES_PER_SLOT = 192;
    private static final int SLOTS_MAX = 1 << 22;

    private static final class Cached {
        final int keyspace;
        final KeyValue version;

        /// Whether the version was read since eviction last passed it. A lost update is harmless.
        boolean isUsed;

        Cached(int keyspace, KeyValue version) {
            this.keyspace = keyspace;
            this.version = version;
        }

        boolean isOf(int otherKeyspace, Bytes key) {
            return keyspace == otherKeyspace && version.key().equals(key);
        }
    }

    private final long bytesMax;
    private final AtomicReferenceArray<@Nullable Cached> slots;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicInteger hand = new AtomicInteger();

    public VersionCache(long bytesMax) {
        this.bytesMax = bytesMax;
        this.slots = new AtomicReferenceArray<>(
                Integer.highestOneBit(Math.clamp(bytesMax / BYTES_PER_SLOT, WAYS, SLOTS_MAX)));
    }

    public void clear() {
        for (int slot = 0; slot < slots.length(); slot++) {
            put(slot, null);
        }
    }

    public long usedBytes() {
        return bytes.get();
    }

    /// Returns the version of the key with this revision, or null if it is not cached.
    @Nullable
    KeyValue find(int keyspace, Bytes key, long modRevision) {
        int first = firstSlot(keyspace, key);
        for (int slot = first; slot < first + WAYS; slot++) {
            Cached there = slots.get(slot);
            if (there != null && there.version.modRevision() == modRevision && there.isOf(keyspace, key)) {
                there.isUsed = true;
                return there.version;
            }
        }
        return null;
    }

    void keep(int keyspace, KeyValue version) {
        if (version.key().length() + version.value().length() > bytesMax / VALUES_MIN) {
            return;
        }
        int first = firstSlot(keyspace, version.key());
        int chosen = first + (int) (version.modRevision() & WAYS - 1);
        boolean isFree = false;
        for (int slot = first; slot < first + WAYS; slot++) {
            Cached there = slots.get(slot);
            if (there != null && there.isOf(keyspace, version.key())) {
                if (there.version.modRevision() >= version.modRevision()) {
                    return;
                }
                chosen = slot;
                break;
            }
            if (!isFree && (there == null || !there.isUsed)) {
                chosen = slot;
                isFree = there == null;
            }
        }
        put(chosen, new Cached(keyspace, version));
        evictExcess();
    }

    /// Evicts with the CLOCK algorithm: a version that was read since its last turn stays once
    /// more.
    private void evictExcess() {
        for (int chances = slots.length(); bytes.get() > bytesMax; chances--) {
            int slot = hand.getAndIncrement() & slots.length() - 1;
            Cached there = slots.get(slot);
            if (there != null && there.isUsed && chances > 0) {
                there.isUsed = false;
            } else if (there != null) {
                put(slot, null);
            }
        }
    }

    private void put(int slot, @Nullable Cached cached) {
        Cached before = slots.getAndSet(slot, cached);
        bytes.addAndGet(bytes(cached) - bytes(before));
    }

    private static long bytes(@Nullable Cached cached) {
        return cached == null
                ? 0
                : OVERHEAD_BYTES
                        + cached.version.key().length()
                        + cached.version.value().length();
    }

    /// Returns the first slot in which a key can be stored. [Bytes#hashCode] does not suit, because
    /// it is the same for many keys that contain consecutive numbers, such as those of sessions.
    private int firstSlot(int keyspace, Bytes key) {
        var mixed = new RollingHash(keyspace);
        mixed.add(key.array());
        long hash = mixed.value();
        return (int) (hash >>> 40) & slots.length() - WAYS;
    }
}
