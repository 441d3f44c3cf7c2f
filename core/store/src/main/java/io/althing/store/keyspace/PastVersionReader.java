package io.althing.store.keyspace;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.encoding.ChangeKey;
import io.althing.store.encoding.ChangeRecord;
import io.althing.store.encoding.ChangeRows;
import io.althing.store.encoding.DeletionKey;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.module.VersionCompactedException;
import io.althing.store.tree.Tree;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Finds the versions that clients' keys had at a past revision. Thread-safe.
///
/// Each change points to the previous change of the same key, and the search follows these pointers
/// backwards. For a key that has existed ever since that revision, the search starts at its index
/// entry. For any other key, it starts at the key's first deletion after that revision. A key that
/// has not changed needs only its index entry.
public record PastVersionReader(Engine engine) {
    /// Passes the pairs of a range at a past revision to the visitor, in key order and without
    /// values.
    ///
    /// @param keys the index at a later revision. All changes up to that revision must be in the
    ///     engine
    void at(Tree<KeyEntry> keys, KeyRange range, long revision, RangeReader.Visitor visitor) {
        if (range.isEmpty()) {
            return;
        }
        byte[] key = range.from().array();
        byte[] from = range.isSingle() ? DeletionKey.of(key, revision + 1) : DeletionKey.lowerBound(key);
        int left = IndexRanges.count(keys, range);
        var present = keys.ascending(IndexRanges.firstRank(keys, range));
        try (var cursor = engine.scan(Column.DELETIONS, from, DeletionKey.upperBound(range))) {
            var deletedKeys = new DeletedKeys(cursor, revision);
            boolean goesOn = true;
            while (goesOn && left > 0 && present.next()) {
                left--;
                var entry = present.entry();
                goesOn = visitDeleted(deletedKeys, entry.key(), revision, visitor)
                        && show(entry, deletedKeys, revision, visitor);
            }
            if (goesOn) {
                visitDeleted(deletedKeys, null, revision, visitor);
            }
        }
    }

    /// Visits the keys that were deleted after `revision` and sort before the key `before`, or all
    /// remaining ones if `before` is null. Returns false if the visitor has stopped.
    private boolean visitDeleted(
            DeletedKeys deletedKeys, byte @Nullable [] before, long revision, RangeReader.Visitor visitor) {
        while (deletedKeys.key != null && (before == null || Arrays.compareUnsigned(deletedKeys.key, before) < 0)) {
            if (!visitDeleted(deletedKeys, revision, visitor)) {
                return false;
            }
        }
        return true;
    }

    private boolean visitDeleted(DeletedKeys deletedKeys, long revision, RangeReader.Visitor visitor) {
        byte[] key = deletedKeys.key;
        long last = deletedKeys.lastVersion;
        deletedKeys.next();
        return key == null || visitPrevious(key, last, revision, visitor);
    }

    private boolean show(KeyEntry entry, DeletedKeys deletedKeys, long revision, RangeReader.Visitor visitor) {
        if (entry.createRevision > revision) {
            // The key was deleted since and created again.
            return !deletedKeys.isAt(entry.key()) || visitDeleted(deletedKeys, revision, visitor);
        }
        if (deletedKeys.isAt(entry.key())) {
            // Skip this deletion: it happened after the revision of the index.
            deletedKeys.next();
        }
        if (entry.modRevision <= revision) {
            return visitor.visit(entry.withoutValue(), entry.valueBytes);
        }
        long from = entry.milestone > revision ? entry.milestone : entry.modRevision;
        return visitPrevious(entry.key(), from, revision, visitor);
    }

    /// Follows a key's versions backwards from the revision `from`, and visits the version that was
    /// current at `revision`, if the key existed then. Returns false if the visitor has stopped.
    private boolean visitPrevious(byte[] key, long from, long revision, RangeReader.Visitor visitor) {
        long at = from;
        var change = change(key, at);
        while (at > revision) {
            at = change.milestone() > revision ? change.milestone() : change.previousRevision();
            if (at == 0) {
                return true;
            }
            change = change(key, at);
        }
        return change.isDelete() || visitor.visit(change.withoutValue(Bytes.wrap(key), at), change.valueBytes());
    }

    private ChangeRecord change(byte[] key, long revision) {
        byte[] record = engine.get(Column.CHANGES, ChangeKey.of(KeyspaceId.CLIENTS, key, revision));
        if (record == null) {
            throw new VersionCompactedException();
        }
        return ChangeRecord.decodeHead(record);
    }

    /// Iterates over the keys that were deleted after a revision, with the first deletion of each.
    private static final class DeletedKeys {
        private final Engine.Cursor deletions;
        private final long revision;

        /// The current key, or null when the iteration has ended.
        private byte @Nullable [] key;

        private long lastVersion;

        DeletedKeys(Engine.Cursor deletions, long revision) {
            this.deletions = deletions;
            this.revision = revision;
            next();
        }

        void next() {
            byte[] before = key;
            while (deletions.next()) {
                byte[] row = deletions.key();
                if (DeletionKey.revision(row) <= revision) {
                    continue;
                }
                byte[] next = DeletionKey.userKey(row);
                if (before == null || !Arrays.equals(before, next)) {
                    key = next;
                    lastVersion = ChangeRows.lastVersion(deletions.value());
                    return;
                }
            }
            key = null;
        }

        boolean isAt(byte[] other) {
            return key != null && Arrays.equals(key, other);
        }
    }
}
