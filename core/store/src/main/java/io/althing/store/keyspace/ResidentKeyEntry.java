package io.althing.store.keyspace;

import io.althing.store.data.KeyValue;

/// The index entry of a current key in a keyspace that keeps its values in memory. It holds the
/// value too.
public final class ResidentKeyEntry extends KeyEntry {
    private final KeyValue pair;
    private final long account;

    public ResidentKeyEntry(KeyValue pair, long milestone, long account) {
        super(pair.key().array(), pair, pair.value().length(), milestone);
        this.pair = pair;
        this.account = account;
    }

    @Override
    public long account() {
        return account;
    }

    @Override
    public KeyValue pairInMemory() {
        return pair;
    }
}
