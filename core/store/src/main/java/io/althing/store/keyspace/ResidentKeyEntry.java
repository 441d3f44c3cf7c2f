package io.althing.store.keyspace;

import io.althing.store.data.KeyValue;

/// A current key of a resident keyspace, with its value.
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
