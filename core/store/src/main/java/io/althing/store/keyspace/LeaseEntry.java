package io.althing.store.keyspace;

import io.althing.store.data.ByteWriter;
import io.althing.store.tree.TreeEntry;

/// A lease, found by its id as eight bytes.
public final class LeaseEntry extends TreeEntry {
    public final long id;
    public final long ttlMillis;

    /// Log index of the entry that granted it.
    public final long grantIndex;

    /// Whether a state machine module granted it for itself.
    public final boolean isOfModule;

    /// The user who granted it; empty if it was granted without a user.
    public final String owner;

    public LeaseEntry(long id, long ttlMillis, long grantIndex, boolean isOfModule, String owner) {
        super(keyOf(id));
        this.id = id;
        this.ttlMillis = ttlMillis;
        this.grantIndex = grantIndex;
        this.isOfModule = isOfModule;
        this.owner = owner;
    }

    public static byte[] keyOf(long id) {
        return new ByteWriter(Long.BYTES).writeLong(id).toByteArray();
    }
}
