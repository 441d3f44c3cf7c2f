package io.althing.store.keyspace;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.tree.TreeEntry;

/// The index entry of a lease. Its key is the lease id as eight bytes.
public final class LeaseEntry extends TreeEntry {
    public final long id;
    public final long ttlMillis;

    /// The log index of the entry that granted the lease.
    public final long grantIndex;

    /// Whether a state machine module granted the lease for its own use.
    public final boolean isOfModule;

    /// The user who granted the lease; empty if the request had no user.
    public final String owner;

    public LeaseEntry(long id, long ttlMillis, long grantIndex, boolean isOfModule, String owner) {
        super(keyOf(id));
        this.id = id;
        this.ttlMillis = ttlMillis;
        this.grantIndex = grantIndex;
        this.isOfModule = isOfModule;
        this.owner = owner;
    }

    public static LeaseEntry decode(byte[] key, ByteReader fields) {
        long id = new ByteReader(key).readLong();
        return new LeaseEntry(id, fields.readVarint(), fields.readVarint(), fields.readByte() != 0, fields.readText());
    }

    @Override
    protected void writeFields(ByteWriter out) {
        out.writeVarint(ttlMillis)
                .writeVarint(grantIndex)
                .writeByte(isOfModule ? 1 : 0)
                .writeText(owner);
    }

    public static byte[] keyOf(long id) {
        return new ByteWriter(Long.BYTES).writeLong(id).toByteArray();
    }
}
