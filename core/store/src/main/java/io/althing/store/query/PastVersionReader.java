package io.althing.store.query;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.WorkBudget;
import io.althing.store.keyspace.IndexRanges;
import io.althing.store.keyspace.KeyEntry;
import io.althing.store.query.HistoryRows.Deletion;
import io.althing.store.tree.Tree;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Finds the versions that clients' keys had at a past revision.
///
/// Each change points to the previous change of the same key, and the search follows these pointers
/// backwards. For a key that has existed ever since that revision, the search starts at its index
/// entry. For any other key, it starts at the key's first deletion after that revision. A key that
/// has not changed needs only its index entry.
record PastVersionReader(HistoryRows rows, WorkBudget budget) {
    private static final int KEY_BYTES_PER_STEP = 64;

    /// Passes the pairs of a range at a past revision to the visitor, in key order and without
    /// values.
    ///
    /// @param keys the index at a later revision. The rows must have all changes up to that
    ///     revision
    void at(Tree<KeyEntry> keys, KeyRange range, long revision, RangeReader.Visitor visitor) {
        if (range.isEmpty()) {
            return;
        }
        int left = IndexRanges.count(keys, range);
        var present = keys.ascending(IndexRanges.firstRank(keys, range));
        var deletedKeys = new DeletedKeys(rows, range, revision);
        boolean goesOn = true;
        while (goesOn && left > 0 && present.next()) {
            left--;
            var entry = present.entry();
            budget.stepSinceLevel2(1 + entry.key().length / KEY_BYTES_PER_STEP);
            goesOn = visitDeleted(deletedKeys, entry.key(), revision, visitor)
                    && show(entry, deletedKeys, revision, visitor);
        }
        if (goesOn) {
            visitDeleted(deletedKeys, null, revision, visitor);
        }
    }

    /// Visits the keys that were deleted after `revision` and sort before the key `before`, or all
    /// remaining ones if `before` is null. Returns false if the visitor has stopped.
    private boolean visitDeleted(
            DeletedKeys deletedKeys, byte @Nullable [] before, long revision, RangeReader.Visitor visitor) {
        while (deletedKeys.isBefore(before)) {
            if (!visitDeleted(deletedKeys, revision, visitor)) {
                return false;
            }
        }
        return true;
    }

    private boolean visitDeleted(DeletedKeys deletedKeys, long revision, RangeReader.Visitor visitor) {
        Deletion deletion = deletedKeys.take();
        return visitPrevious(deletion.key(), deletion.lastVersion(), revision, visitor);
    }

    private boolean show(KeyEntry entry, DeletedKeys deletedKeys, long revision, RangeReader.Visitor visitor) {
        if (entry.createRevision > revision) {
            // The key was deleted since and created again.
            return !deletedKeys.isAt(entry.key()) || visitDeleted(deletedKeys, revision, visitor);
        }
        if (deletedKeys.isAt(entry.key())) {
            // Skip this deletion: it happened after the revision of the index.
            deletedKeys.take();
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
        var change = rows.change(key, at);
        while (at > revision) {
            at = change.milestone() > revision ? change.milestone() : change.previousRevision();
            if (at == 0) {
                return true;
            }
            change = rows.change(key, at);
        }
        return change.isDelete() || visitor.visit(change.withoutValue(Bytes.wrap(key), at), change.valueBytes());
    }

    /// Iterates over the keys that were deleted after a revision, with the first deletion of each.
    private static final class DeletedKeys {
        private final HistoryRows rows;
        private final KeyRange range;
        private final long revision;

        /// The deletion of the current key, or null when the iteration has ended.
        private @Nullable Deletion current;

        DeletedKeys(HistoryRows rows, KeyRange range, long revision) {
            this.rows = rows;
            this.range = range;
            this.revision = revision;
            moveBehind(new Deletion(range.from().array(), revision, 0));
        }

        /// Returns the current deletion, and moves to the next key.
        Deletion take() {
            Deletion taken = Objects.requireNonNull(current);
            current = null;
            if (!range.isSingle()) {
                moveBehind(new Deletion(taken.key(), Long.MAX_VALUE - 1, 0));
            }
            return taken;
        }

        private void moveBehind(Deletion position) {
            current = rows.deletionAfter(position, range);
            while (current != null && current.revision() <= revision) {
                current = rows.deletionAfter(new Deletion(current.key(), revision, 0), range);
            }
        }

        boolean isAt(byte[] key) {
            return current != null && Arrays.equals(current.key(), key);
        }

        /// @param key null for the end of the range
        boolean isBefore(byte @Nullable [] key) {
            return current != null && (key == null || Arrays.compareUnsigned(current.key(), key) < 0);
        }
    }
}
