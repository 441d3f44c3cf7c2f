package io.althing.store.query;

import io.althing.store.data.Bytes;
import io.althing.store.data.ChangeAuthor;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.encoding.ChangeKey;
import io.althing.store.encoding.ChangeRecord;
import io.althing.store.encoding.ChangeRows;
import io.althing.store.encoding.DeletionKey;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Reads the stored changes of one keyspace with their authors, the newest first. It checks no
/// permissions. Not thread-safe.
public final class ChangeScan implements AutoCloseable {
    /// One stored change, without its value.
    ///
    /// @param isCompacted whether the history before this change is gone
    public record Change(
            Bytes key,
            long revision,
            boolean isDelete,
            long previousRevision,
            long createRevision,
            long version,
            long lease,
            int valueBytes,
            boolean isCompacted) {}

    private final Engine engine;
    private final int keyspace;
    private final @Nullable KeyRange authored;
    private final long compactedRevision;
    private Engine.@Nullable Cursor cursor;

    /// The scan continues below this row key. It is empty at the end.
    private byte[] position;

    /// The revision to which [#author] belongs.
    private long authorRevision;

    private @Nullable ChangeAuthor author;

    /// Creates a scan that begins with the changes of `revision`.
    ///
    /// @param authored the keys whose changes have authors; null for none
    public ChangeScan(Engine engine, int keyspace, @Nullable KeyRange authored, long compactedRevision, long revision) {
        this.engine = engine;
        this.keyspace = keyspace;
        this.authored = authored;
        this.compactedRevision = compactedRevision;
        this.position = ChangeKey.from(keyspace, revision + 1);
    }

    /// Returns where the scan continues; empty at its end. The position contains a key.
    public Bytes position() {
        return Bytes.wrap(position);
    }

    /// Continues at a [#position] of this scan or of an earlier one.
    public void seek(Bytes next) {
        if (!next.isEmpty() && ChangeKey.keyspace(next.array()) != keyspace) {
            throw new IllegalArgumentException("the page belongs to another list: begin with the first page");
        }
        close();
        position = next.array();
    }

    /// Continues at the change of a key in a revision.
    public void seek(Bytes key, long revision) {
        seek(Bytes.wrap(ChangeKey.of(keyspace, Arrays.copyOf(key.array(), key.length() + 1), revision)));
    }

    /// Skips changes that come before the next deletion of a key. Only the deletions of clients'
    /// keys have an index, so nothing is skipped in other keyspaces.
    public void skipToDeletion(Bytes key) {
        if (keyspace != KeyspaceId.CLIENTS) {
            return;
        }
        // Opening the cursor completes the rows of large deletions.
        var _ = cursor();
        byte[] to = DeletionKey.of(key.array(), ChangeKey.revision(position));
        try (var deletions = engine.scanBackwards(Column.DELETIONS, DeletionKey.lowerBound(key.array()), to)) {
            if (deletions.next()) {
                seek(key, DeletionKey.revision(deletions.key()));
            } else {
                seek(Bytes.EMPTY);
            }
        }
    }

    private Engine.Cursor cursor() {
        if (cursor == null) {
            cursor = engine.scanBackwards(Column.CHANGES, ChangeKey.from(keyspace, 0), position);
        }
        return cursor;
    }

    /// Returns the next older change, or null at the end.
    public @Nullable Change next() {
        if (position.length == 0 || !cursor().next()) {
            seek(Bytes.EMPTY);
            return null;
        }
        position = cursor().key();
        long revision = ChangeKey.revision(position);
        byte[] head = cursor().valueHead(ChangeRecord.MAX_HEAD_BYTES);
        if (ChangeRecord.decodeAuthor(head) instanceof ChangeAuthor own) {
            author = own;
            authorRevision = revision;
        }
        var row = ChangeRecord.decodeHead(head);
        return new Change(
                Bytes.wrap(ChangeKey.userKey(position)),
                revision,
                row.isDelete(),
                row.previousRevision(),
                row.createRevision(),
                row.version(),
                row.lease(),
                row.valueBytes(),
                revision <= compactedRevision);
    }

    /// Returns whether the changes of a key record their authors.
    public boolean isAuthored(Bytes key) {
        return authored != null && authored.contains(key);
    }

    /// Returns the author of a change. Returns null if the change was made at feature level 1 or
    /// comes from a snapshot file, or if a compaction has deleted the row with the author.
    public @Nullable ChangeAuthor authorOf(Change change) {
        if (authored != null && authorRevision != change.revision) {
            authorRevision = change.revision;
            byte[] from = ChangeKey.of(keyspace, authored.from().array(), change.revision);
            try (var rows = engine.scan(Column.CHANGES, from, ChangeKey.from(keyspace, change.revision + 1))) {
                author = rows.next() ? ChangeRecord.decodeAuthor(rows.valueHead(ChangeRecord.MAX_HEAD_BYTES)) : null;
            }
        }
        return author;
    }

    /// Reads the version that a revision has written. Returns null if there is none.
    public @Nullable KeyValue version(Bytes key, long revision) {
        return ChangeRows.pair(engine, keyspace, key, revision);
    }

    @Override
    public void close() {
        if (cursor != null) {
            cursor.close();
            cursor = null;
        }
    }
}
