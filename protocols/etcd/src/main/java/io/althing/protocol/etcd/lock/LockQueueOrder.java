package io.althing.protocol.etcd.lock;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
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
/// Not thread-safe.
final class LockQueueOrder {
    private final Map<Bytes, KeyValue> byKey = new HashMap<>();
    private final TreeSet<KeyValue> inOrder =
            new TreeSet<>(Comparator.comparingLong(KeyValue::createRevision).thenComparing(KeyValue::key));

    /// Replaces all keys.
    void replace(Collection<KeyValue> pairs) {
        byKey.clear();
        inOrder.clear();
        pairs.forEach(this::put);
    }

    /// Adds a key or changes its value. A key that was deleted and created again moves to the end.
    void put(KeyValue pair) {
        remove(pair.key());
        byKey.put(pair.key(), pair);
        inOrder.add(pair);
    }

    void remove(Bytes key) {
        KeyValue pair = byKey.remove(key);
        if (pair != null) {
            inOrder.remove(pair);
        }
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
