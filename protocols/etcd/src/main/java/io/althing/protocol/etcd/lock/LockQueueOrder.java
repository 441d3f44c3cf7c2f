package io.althing.protocol.etcd.lock;

import io.althing.store.command.MemoryBudget;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.memory.MemoryLease;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The order of the keys in an etcd lock or election. Each client has its own key below a common
/// prefix. The key that was created first is at the head. Keys that one transaction created share a
/// position.
///
/// The keys count against a lease of memory. If they do not fit, [#put] and [#replace] throw
/// [MemoryBudget.Refused], and the order is incomplete. Not thread-safe.
final class LockQueueOrder {
    private final Map<Bytes, KeyValue> byKey = new HashMap<>();
    private final TreeSet<KeyValue> inOrder =
            new TreeSet<>(Comparator.comparingLong(KeyValue::createRevision).thenComparing(KeyValue::key));

    private final MemoryLease memory;

    LockQueueOrder(MemoryLease memory) {
        this.memory = memory;
    }

    /// Replaces all keys.
    void replace(Collection<KeyValue> pairs) {
        byKey.clear();
        inOrder.clear();
        memory.resize(0);
        pairs.forEach(this::put);
    }

    /// Adds a key or changes its value. A key that was deleted and created again moves to the end.
    void put(KeyValue pair) {
        remove(pair.key());
        memory.reserve(sizeOf(pair));
        byKey.put(pair.key(), pair);
        inOrder.add(pair);
    }

    void remove(Bytes key) {
        KeyValue pair = byKey.remove(key);
        if (pair != null) {
            inOrder.remove(pair);
            memory.release(sizeOf(pair));
        }
    }

    private static long sizeOf(KeyValue pair) {
        return MemoryBudget.sizeWithoutValue(pair) + pair.value().length();
    }

    /// Returns the revision that created this key; 0 if it is not in the queue.
    long createRevision(Bytes key) {
        KeyValue pair = byKey.get(key);
        return pair == null ? 0 : pair.createRevision();
    }

    @Nullable
    KeyValue head() {
        return inOrder.isEmpty() ? null : inOrder.first();
    }
}
