package io.althing.chaos.migration;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A model of etcd: keys with revisions, versions and leases, a history, and permissions that a
/// switch takes away.
final class SourceModel implements Side {
    static final long STAND_IN_LEASE = -1;

    final SortedMap<String, Entry> keys = new TreeMap<>();
    final List<Entry> history = new ArrayList<>();
    long revision = 1;
    long compacted;
    String marks = "";
    boolean isClosed;
    boolean isUp = true;

    /// Grows with each restart, which breaks all connections.
    int life;

    /// Receives each value that gets a revision.
    Consumer<Entry> onPut = _ -> {};

    /// Takes over the data of another model.
    SourceModel load(SourceModel other) {
        keys.clear();
        keys.putAll(other.keys);
        history.clear();
        history.addAll(other.history);
        revision = other.revision;
        compacted = other.compacted;
        marks = other.marks;
        isClosed = other.isClosed;
        return this;
    }

    @Override
    public boolean isUp() {
        return isUp;
    }

    @Override
    public boolean acceptsWrites() {
        return !isClosed;
    }

    @Override
    public @Nullable Entry get(String key) {
        return keys.get(key);
    }

    @Override
    public void write(String key, @Nullable String value, long lease) {
        Entry old = keys.remove(key);
        if (old != null || value != null) {
            var entry = new Entry(key, value, ++revision, old == null ? 1 : old.version() + 1, lease);
            history.add(entry);
            if (value != null) {
                keys.put(key, entry);
                onPut.accept(entry);
            }
        }
    }

    @Override
    public void endLease(long lease) {
        List.copyOf(keys.values()).stream()
                .filter(each -> each.lease() == lease)
                .forEach(each -> write(each.key(), null, 0));
    }

    @Override
    public long revision() {
        return revision;
    }

    void compact() {
        compacted = revision;
        history.removeIf(each -> each.revision() < compacted);
    }

    @Override
    public @Nullable List<Entry> changesAfter(long after) {
        return after + 1 < compacted
                ? null
                : history.stream().filter(each -> each.revision() > after).toList();
    }
}
