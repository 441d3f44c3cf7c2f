package io.althing.store.keyspace;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.tree.Tree;
import io.althing.store.tree.TreeEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Records that a key is attached to a lease. Attachments sort by lease, keyspace and key, so the
/// keys of one lease are adjacent. The entry has no other fields.
public final class LeaseAttachment extends TreeEntry {
    private static final int HEAD_BYTES = Long.BYTES + 1;
    private static final byte[] NO_KEY = {};

    LeaseAttachment(byte[] key) {
        super(key);
    }

    public static LeaseAttachment decode(byte[] key, ByteReader fields) {
        fields.requireEnd();
        return new LeaseAttachment(key);
    }

    @Override
    protected void writeFields(ByteWriter out) {}

    static byte[] keyOf(long lease, int keyspace, byte[] userKey) {
        return new ByteWriter(HEAD_BYTES + userKey.length)
                .writeLong(lease)
                .writeByte(keyspace)
                .writeRaw(userKey)
                .toByteArray();
    }

    /// Returns how many keys of all keyspaces are attached to a lease.
    static int count(Tree<LeaseAttachment> attachments, long lease) {
        int end = lease == -1 ? attachments.size() : attachments.rank(keyOf(lease + 1, 0, NO_KEY));
        return end - attachments.rank(keyOf(lease, 0, NO_KEY));
    }

    /// Returns the keys of one keyspace that are attached to a lease, in order.
    public static List<Bytes> keysOf(Tree<LeaseAttachment> attachments, long lease, int keyspace) {
        var keys = new ArrayList<Bytes>();
        byte[] from = keyOf(lease, keyspace, NO_KEY);
        var cursor = attachments.ascending(attachments.rank(from));
        while (cursor.next() && Arrays.equals(cursor.entry().key(), 0, HEAD_BYTES, from, 0, HEAD_BYTES)) {
            byte[] key = cursor.entry().key();
            keys.add(Bytes.wrap(Arrays.copyOfRange(key, HEAD_BYTES, key.length)));
        }
        return keys;
    }
}
