package io.althing.store.encoding;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.watch.KeyChange;
import org.jspecify.annotations.Nullable;

/// Writes, reads and deletes the rows that store a change of a key. Each change has one row in the
/// changes column. A change that deletes a client's key, or deletes and recreates it, also has a
/// row in the deletions column.
public final class ChangeRows {
    private ChangeRows() {}

    /// Adds the rows of one change to a batch.
    ///
    /// @param place the position of the change within its revision
    /// @param milestone the revision of the key's previous milestone, if this change is a
    ///     milestone; see [ChangeRecord]
    /// @param author the encoded author of the revision; empty for none
    public static void write(
            Engine.Batch out,
            int keyspace,
            KeyChange keyChange,
            int place,
            long milestone,
            Bytes author,
            ByteWriter scratch) {
        var pair = keyChange.pair();
        byte[] key = pair.key().array();
        long previous = keyChange.previousRevision();
        byte[] record = keyChange.isDelete()
                ? ChangeRecord.deletion(place, keyChange.previous(), author, scratch)
                : ChangeRecord.put(keyChange, place, milestone, author, scratch);
        out.put(Column.CHANGES, ChangeKey.of(keyspace, key, pair.modRevision()), record);
        if (keyspace == KeyspaceId.CLIENTS && endsLife(keyChange)) {
            byte[] last = new ByteWriter(Long.BYTES).writeLong(previous).toByteArray();
            out.put(Column.DELETIONS, DeletionKey.of(key, pair.modRevision()), last);
        }
    }

    /// Deletes the version that a compacted change superseded.
    public static void deleteSuperseded(
            Engine.Batch out, int keyspace, byte[] key, long revision, ChangeRecord change) {
        if (change.previousRevision() != 0) {
            out.delete(Column.CHANGES, ChangeKey.of(keyspace, key, change.previousRevision()));
        }
        if (keyspace == KeyspaceId.CLIENTS
                && endsLife(change.isDelete(), change.createRevision(), revision, change.previousRevision())) {
            out.delete(Column.DELETIONS, DeletionKey.of(key, revision));
        }
    }

    /// Returns whether a change of a client's key has a row in the deletions column.
    public static boolean endsLife(KeyChange change) {
        var pair = change.pair();
        return endsLife(change.isDelete(), pair.createRevision(), pair.modRevision(), change.previousRevision());
    }

    /// Whether a key that existed was deleted, or deleted and created again within one transaction.
    private static boolean endsLife(boolean isDelete, long createRevision, long revision, long previousRevision) {
        return previousRevision != 0 && (isDelete || createRevision == revision);
    }

    /// Decodes a row of the deletions column: returns the revision of the key's last version before
    /// the deletion.
    public static long lastVersion(byte[] deletion) {
        return new ByteReader(deletion).readLong();
    }

    /// Reads one version of a key. Returns null if that version does not exist or is a deletion.
    public static @Nullable KeyValue pair(Engine engine, int keyspace, Bytes key, long modRevision) {
        byte[] record = engine.get(Column.CHANGES, ChangeKey.of(keyspace, key.array(), modRevision));
        if (record == null) {
            return null;
        }
        var head = ChangeRecord.decodeHead(record);
        return head.isDelete() ? null : head.pair(key, modRevision, record);
    }
}
