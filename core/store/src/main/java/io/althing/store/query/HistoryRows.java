package io.althing.store.query;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.WorkBudget;
import io.althing.store.encoding.ChangeKey;
import io.althing.store.encoding.ChangeRecord;
import io.althing.store.encoding.ChangeRows;
import io.althing.store.encoding.DeferredRows;
import io.althing.store.encoding.DeletionKey;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.keyspace.PendingKeyspace;
import io.althing.store.module.VersionCompactedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads the rows of the history of clients' keys, and charges each returned row to the read's
/// budget of work. A read of the past has no other access to these rows, so it cannot forget a
/// charge. Not thread-safe.
///
/// All members must charge the same, although they write to the engine and clean up at different
/// times. So a change is charged even if it is still only in memory. A compacted deletion is never
/// charged, even if the engine still has its row.
///
/// Skipping such rows takes time that no budget counts. This class therefore remembers the parts
/// that it has scanned, so that the reads of one log entry do not scan them again and again.
final class HistoryRows {
    private static final int CHANGE_STEPS = 60;
    private static final int DELETION_STEPS = 20;
    private static final int KEY_BYTES_PER_STEP = 16;
    private static final int VALUE_BYTES_PER_STEP = 64;

    /// The heap for one deletion besides its key, and for the deletions that one scan returns.
    private static final int DELETION_BYTES = 56;

    private static final int PART_BYTES = 8 << 10;

    /// The heap for the scanned parts that the apply thread remembers.
    private static final long REMEMBERED_BYTES_MAX = 4 << 20;

    /// The deletion of a key, or a position between deletions.
    ///
    /// @param lastVersion the revision of the key's last version before the deletion
    record Deletion(byte[] key, long revision, long lastVersion) implements Comparable<Deletion> {
        @Override
        public int compareTo(Deletion other) {
            int order = Arrays.compareUnsigned(key, other.key);
            return order != 0 ? order : Long.compare(revision, other.revision);
        }

        /// @param end null for the position after all deletions
        boolean isBefore(@Nullable Deletion end) {
            return end == null || compareTo(end) < 0;
        }

        byte[] rowKey() {
            return DeletionKey.of(key, revision);
        }
    }

    /// All deletions that the engine has from some position up to `end`, which is exclusive.
    private record Part(List<Deletion> deletions, @Nullable Deletion end) {}

    private final Engine engine;
    private final WorkBudget budget;
    private final @Nullable PendingKeyspace pending;
    private final long compactedRevision;
    private final UnwrittenDeletions unwritten;

    /// The scanned parts by their first position. They do not overlap.
    private final TreeMap<Deletion, Part> parts = new TreeMap<>();

    private long rememberedBytes;

    /// Creates a reader that is valid until `pending` is published or compacted.
    ///
    /// @param pending the keyspace for the reads of commands; null for a read of a published state
    /// @param compactedRevision the deletions up to this revision are neither returned nor charged
    HistoryRows(
            Engine engine,
            DeferredRows deferredRows,
            WorkBudget budget,
            @Nullable PendingKeyspace pending,
            long compactedRevision) {
        this.engine = engine;
        this.budget = budget;
        this.pending = pending;
        this.compactedRevision = compactedRevision;
        this.unwritten = new UnwrittenDeletions(deferredRows.deletions(), compactedRevision);
    }

    /// Returns the version of a key that a revision has written, without its value.
    ChangeRecord change(byte[] key, long revision) {
        budget.stepSinceLevel2(CHANGE_STEPS + key.length / KEY_BYTES_PER_STEP);
        byte[] record = pending != null && revision > pending.publishedRevision()
                ? pending.pendingRow(Bytes.wrap(key), revision)
                : engine.get(Column.CHANGES, ChangeKey.of(KeyspaceId.CLIENTS, key, revision));
        if (record == null) {
            throw new VersionCompactedException();
        }
        var change = ChangeRecord.decodeHead(record);
        // The engine loads the value with the row.
        budget.stepSinceLevel2(change.valueBytes() / VALUE_BYTES_PER_STEP);
        return change;
    }

    /// Returns the first deletion in a range that follows `last`, in the order of keys and then of
    /// revisions. Returns null if there is none.
    @Nullable
    Deletion deletionAfter(Deletion last, KeyRange range) {
        var end = range.to() == null ? null : new Deletion(range.to().array(), 0, 0);
        Deletion from = after(last);
        Deletion first = storedFrom(from, end);
        if (pending != null) {
            unwritten.addPending(pending);
        }
        if (unwritten.from(from) instanceof Deletion other && other.isBefore(first)) {
            first = other;
        }
        if (first == null || !first.isBefore(end)) {
            return null;
        }
        budget.stepSinceLevel2(DELETION_STEPS + first.key.length / KEY_BYTES_PER_STEP);
        return first;
    }

    private static Deletion after(Deletion deletion) {
        return new Deletion(deletion.key, deletion.revision + 1, 0);
    }

    /// Returns the engine's first deletion from a position on. If that is not before `end`, the
    /// result may also be null.
    private @Nullable Deletion storedFrom(Deletion start, @Nullable Deletion end) {
        for (Deletion from = start; from != null && from.isBefore(end); ) {
            var known = parts.floorEntry(from);
            Part part = known != null && from.isBefore(known.getValue().end) ? known.getValue() : scan(from, end);
            int found = Collections.binarySearch(part.deletions, from);
            int position = found >= 0 ? found : -found - 1;
            if (position < part.deletions.size()) {
                return part.deletions.get(position);
            }
            from = part.end;
        }
        return null;
    }

    private Part scan(Deletion from, @Nullable Deletion limit) {
        if (pending == null || rememberedBytes > REMEMBERED_BYTES_MAX) {
            parts.clear();
            rememberedBytes = 0;
        }
        Deletion end = parts.higherKey(from) instanceof Deletion next && next.isBefore(limit) ? next : limit;
        var deletions = new ArrayList<Deletion>();
        long bytes = (long) DELETION_BYTES + from.key.length;
        try (var cursor = engine.scan(Column.DELETIONS, from.rowKey(), end == null ? null : end.rowKey())) {
            while (cursor.next()) {
                byte[] row = cursor.key();
                budget.reportProgress();
                if (DeletionKey.revision(row) <= compactedRevision) {
                    continue;
                }
                deletions.add(new Deletion(
                        DeletionKey.userKey(row), DeletionKey.revision(row), ChangeRows.lastVersion(cursor.value())));
                bytes += DELETION_BYTES + row.length;
                if (bytes >= PART_BYTES) {
                    end = after(deletions.getLast());
                    break;
                }
            }
        }
        var part = new Part(deletions, end);
        parts.put(from, part);
        rememberedBytes += bytes;
        return part;
    }
}
