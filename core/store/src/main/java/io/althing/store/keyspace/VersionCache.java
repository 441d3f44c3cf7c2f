package io.althing.store.keyspace;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// Caches recently read versions with their values, so that the next read need not go to the
/// engine.
///
/// A version never changes, so an entry cannot become stale. After a key is overwritten, its old
/// version is no longer read and is eventually evicted. Thread-safe; if two threads store entries
/// at the same time, one may be lost and is simply read again.
final class VersionCache {
    /// Larger values are not cached, because each would evict many small ones.
    private static final int VALUE_BYTES_MAX = 4 << 10;

    /// Heap that a version takes besides its key and value.
    private static final int OVERHEAD_BYTES = 112;

    private static final long CLIENTS_BYTES_MAX =
            Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 16);

    private static final long MODULE_BYTES_MAX = CLIENTS_BYTES_MAX / 8;

    /// The number of adjacent slots in which a version can be stored (the associativity of the
    /// cache).
    private static final int WAYS = 4;

    /// The cache for clients' keys has 2^18 slots. With values of 256 bytes, the byte limit is
    /// reached before all slots are used.
    private static final int CLIENTS_PLACES_LOG2 = 18;

    private static final int MODULE_PLACES_LOG2 = 14;

    private final int placesLog2;
    private final long bytesMax;
    private final AtomicReferenceArray<@Nullable KeyValue> places;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicInteger hand = new AtomicInteger();

    private VersionCache(int placesLog2, long bytesMax) {
        this.placesLog2 = placesLog2;
        this.bytesMax = bytesMax;
        this.places = new AtomicReferenceArray<>(1 << placesLog2);
    }

    static VersionCache forClients() {
        return new VersionCache(CLIENTS_PLACES_LOG2, CLIENTS_BYTES_MAX);
    }

    static VersionCache forModule() {
        return new VersionCache(MODULE_PLACES_LOG2, MODULE_BYTES_MAX);
    }

    /// Returns the version of the key with this revision, or null if it is not cached.
    @Nullable
    KeyValue find(Bytes key, long modRevision) {
        int first = firstPlace(key, modRevision);
        for (int place = first; place < first + WAYS; place++) {
            KeyValue there = places.get(place);
            if (there != null
                    && there.modRevision() == modRevision
                    && there.key().equals(key)) {
                return there;
            }
        }
        return null;
    }

    void keep(KeyValue version) {
        if (version.value().length() > VALUE_BYTES_MAX) {
            return;
        }
        int first = firstPlace(version.key(), version.modRevision());
        int place = first;
        while (place < first + WAYS && places.get(place) != null) {
            place++;
        }
        if (place == first + WAYS) {
            place = first + (hand.get() & WAYS - 1);
        }
        put(place, version);
        while (bytes.get() > bytesMax) {
            put(hand.getAndIncrement() & places.length() - 1, null);
        }
    }

    private void put(int place, @Nullable KeyValue version) {
        KeyValue before = places.getAndSet(place, version);
        bytes.addAndGet(bytes(version) - bytes(before));
    }

    private static long bytes(@Nullable KeyValue version) {
        return version == null
                ? 0
                : OVERHEAD_BYTES + version.key().length() + version.value().length();
    }

    /// Returns the first slot in which a version can be stored. Revisions are consecutive, and the
    /// keys of one transaction share a revision, so a multiplicative hash spreads them to keep them
    /// from evicting each other.
    private int firstPlace(Bytes key, long modRevision) {
        long version = modRevision + ((long) key.hashCode() << 20);
        return (int) ((version * 0x9E3779B97F4A7C15L) >>> Long.SIZE - placesLog2) & -WAYS;
    }
}
