package io.althing.store.keyspace;

import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.tree.Tree;
import io.althing.store.tree.TreeEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Records that a key is attached to a lease. Attachments sort by lease, keyspace and key, so the
/// keys of one lease are adjacent.
public final class LeaseAttachment extends TreeEntry {
    private static final int HEAD_BYTES = Long.BYTES + 1;

    private final Bytes userKey;

    public LeaseAttachment(long lease, int keyspace, Bytes userKey) {
        super(keyOf(lease, keyspace, userKey));
        this.userKey = userKey;
    }

    static byte[] keyOf(long lease, int keyspace, Bytes userKey) {
        return new ByteWriter(HEAD_BYTES + userKey.length())
                .writeLong(lease)
                .writeByte(keyspace)
                .writeRaw(userKey.array())
                .toByteArray();
    }

    /// Returns how many keys of all keyspaces are attached to a lease.
    static int count(Tree<LeaseAttachment> attachments, long lease) {
        int end = lease == -1 ? attachments.size() : attachments.rank(keyOf(lease + 1, 0, Bytes.EMPTY));
        return end - attachments.rank(keyOf(lease, 0, Bytes.EMPTY));
    }

    /// Returns the keys of one keyspace that are attached to a lease, in order.
    public static List<Bytes> keysOf(Tree<LeaseAttachment> attachments, long lease, int keyspace) {
        var keys = new ArrayList<Bytes>();
        byte[] from = keyOf(lease, keyspace, Bytes.EMPTY);
        var cursor = attachments.ascending(attachments.rank(from));
        while (cursor.next() && Arrays.equals(cursor.entry().key(), 0, HEAD_BYTES, from, 0, HEAD_BYTES)) {
            keys.add(cursor.entry().userKey);
        }
        return keys;
    }
}
