package io.althing.feature.registry.state.datacenter;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.KeyspaceView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The copy of one registry, as if it had a keyspace of its own.
class CopyKeys implements KeyspaceView {
    final KeyPrefix prefix;
    private final KeyspaceView all;

    CopyKeys(KeyPrefix prefix, KeyspaceView all) {
        this.prefix = prefix;
        this.all = all;
    }

    @Override
    public long revision() {
        return all.revision();
    }

    @Override
    public @Nullable KeyValue get(Bytes key) {
        var pair = all.get(prefix.add(key));
        return pair == null ? null : prefix.remove(pair);
    }

    @Override
    public List<KeyValue> range(KeyRange range, int limit) {
        return all.range(prefix.add(range), limit).stream().map(prefix::remove).toList();
    }

    @Override
    public List<KeyValue> rangeWithoutValues(KeyRange range, int limit) {
        return all.rangeWithoutValues(prefix.add(range), limit).stream()
                .map(prefix::remove)
                .toList();
    }

    @Override
    public int count(KeyRange range) {
        return all.count(prefix.add(range));
    }

    @Override
    public boolean hasLease(long id) {
        return all.hasLease(id);
    }

    @Override
    public boolean hasClientLease(long id) {
        return all.hasClientLease(id);
    }

    @Override
    public List<Bytes> leaseKeys(long id) {
        return all.leaseKeys(id).stream()
                .filter(prefix::isOf)
                .map(prefix::remove)
                .toList();
    }
}
