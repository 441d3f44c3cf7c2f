package io.althing.store.index;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.tree.Pager;
import io.althing.store.tree.Tree;
import java.util.SortedMap;
import java.util.TreeMap;

/// The row that describes the last checkpoint of the index, which consists of B+trees on the disk.
/// The row has the roots of the trees, and the totals of the stored bytes. So a start need not read
/// all keys.
///
/// @param revision the revision whose state the trees show; 0 before the first checkpoint
/// @param nextPageId an id above those of all pages of the checkpoint. A crash can leave pages with
///     higher ids, which are then overwritten
/// @param keyspaces the keyspaces that have keys, by number
/// @param keyBytes the bytes of the keys that each user has stored, by the user's account number
/// @param parts the same bytes by account and keyspace; empty at feature level 1
record IndexCheckpoint(
        long revision,
        long nextPageId,
        SortedMap<Integer, KeyspaceRoot> keyspaces,
        Tree.Root attachments,
        SortedMap<Long, Long> keyBytes,
        SortedMap<Bytes, Long> parts) {
    private static final byte[] ROW_KEY = {'C'};

    /// The tree of one keyspace, and the total size of its keys and values.
    record KeyspaceRoot(Tree.Root keys, long liveBytes) {
        static final KeyspaceRoot EMPTY = new KeyspaceRoot(Tree.Root.EMPTY, 0);
    }

    static IndexCheckpoint load(Engine engine) {
        var keyspaces = new TreeMap<Integer, KeyspaceRoot>();
        var keyBytes = new TreeMap<Long, Long>();
        byte[] row = engine.get(Column.INDEX, ROW_KEY);
        if (row == null) {
            return new IndexCheckpoint(0, Pager.FIRST_PAGE_ID, keyspaces, Tree.Root.EMPTY, keyBytes, new TreeMap<>());
        }
        var in = new ByteReader(IndexPages.checked(ROW_KEY, row));
        for (int left = in.readCount(); left > 0; left--) {
            keyspaces.put(in.readByte(), new KeyspaceRoot(readRoot(in), in.readVarint()));
        }
        for (int left = in.readCount(); left > 0; left--) {
            keyBytes.put(in.readLong(), in.readVarint());
        }
        var loaded = new IndexCheckpoint(
                in.readVarint(), in.readVarint(), keyspaces, readRoot(in), keyBytes, new TreeMap<>());
        // The row ends with its checksum.
        while (in.remaining() > Integer.BYTES) {
            loaded.parts.put(in.readBytes(), in.readVarint());
        }
        return loaded;
    }

    void writeTo(Engine.Batch batch) {
        var out = new ByteWriter(256).writeVarint(keyspaces.size());
        keyspaces.forEach((number, keyspace) ->
                writeRoot(out.writeByte(number), keyspace.keys).writeVarint(keyspace.liveBytes));
        out.writeVarint(keyBytes.size());
        keyBytes.forEach((account, bytes) -> out.writeLong(account).writeVarint(bytes));
        writeRoot(out.writeVarint(revision).writeVarint(nextPageId), attachments);
        parts.forEach((key, bytes) -> out.writeBytes(key).writeVarint(bytes));
        IndexPages.put(batch, ROW_KEY, out.toByteArray());
    }

    private static Tree.Root readRoot(ByteReader in) {
        return new Tree.Root(in.readVarint(), (int) in.readVarint());
    }

    private static ByteWriter writeRoot(ByteWriter out, Tree.Root root) {
        return out.writeVarint(root.pageId()).writeVarint(root.size());
    }
}
