package io.althing.simulation.check;

import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.EntryTime;
import io.althing.store.module.KeyspaceView;
import io.althing.store.watch.KeyEvent;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Rebuilds a keyspace from its recorded events, so that a check can read the keys as they were at
/// some revision.
public final class KeyspaceReplay implements KeyspaceView {
    private final TreeMap<Bytes, KeyValue> keys = new TreeMap<>();

    /// Applies the events of one revision.
    public void follow(List<KeyEvent> keyEvents) {
        for (KeyEvent keyEvent : keyEvents) {
            if (keyEvent.isDelete()) {
                keys.remove(keyEvent.pair().key());
            } else {
                keys.put(keyEvent.pair().key(), keyEvent.pair());
            }
        }
    }

    public Set<Bytes> names() {
        return Collections.unmodifiableSet(keys.keySet());
    }

    @Override
    public int featureLevel() {
        return FeatureLevel.NEWEST;
    }

    @Override
    public ClusterTime time() {
        return ClusterTime.of(EntryTime.of(0));
    }

    @Override
    public long revision() {
        return 0;
    }

    @Override
    public @Nullable KeyValue get(Bytes key) {
        return keys.get(key);
    }

    @Override
    public List<KeyValue> range(KeyRange range, int limit) {
        return in(range).values().stream().limit(limit).toList();
    }

    @Override
    public int count(KeyRange range) {
        return in(range).size();
    }

    private SortedMap<Bytes, KeyValue> in(KeyRange range) {
        SortedMap<Bytes, KeyValue> tail = keys.tailMap(range.from());
        return range.to() == null ? tail : tail.headMap(range.to());
    }

    @Override
    public boolean hasLease(long id) {
        return true;
    }

    @Override
    public boolean hasClientLease(long id) {
        return true;
    }

    @Override
    public List<Bytes> leaseKeys(long id) {
        return List.of();
    }
}
