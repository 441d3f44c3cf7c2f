package io.althing.store;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.StoreInvariant;
import io.althing.store.encoding.ChangeKey;
import io.althing.store.encoding.IndexRecord;
import io.althing.store.encoding.MetaRows;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.keyspace.KeyEntry;
import io.althing.store.keyspace.KeyspaceState;
import io.althing.store.tree.TreeCursor;
import java.util.ArrayList;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// Writes a copy of the in-memory index to the engine from time to time, in steps of bounded size.
/// This makes a restart fast: it reads the last complete copy and the later changes, instead of all
/// changes. Used on the apply thread only.
///
/// A copy is taken from one published state, which is immutable. The engine writes batches in
/// order, so after a crash all versions that a copy refers to exist.
///
/// Compaction can remove the record of a deletion while the last copy still contains the deleted
/// key. The key would then reappear after a restart. So this class records such deletions
/// separately until the next copy is complete.
final class IndexCheckpoint {
    /// The least number of changes between two copies. At a restart, reading one change takes as
    /// long as copying about ten index entries. So a copy pays off after many changes, but more
    /// frequent copies would slow writes down.
    private static final long CHANGES_MIN = 250_000;

    private static final int KEYS_PER_CHANGE = 2;

    /// An idle member starts a copy earlier: the usual number of changes is divided by this number.
    private static final int IDLE_DIVISOR = 10;

    private static final int STEP_PAGES = 8;
    private static final int PAGE_BYTES = 16 << 10;
    private static final byte[] NOTHING = {};

    private final Engine engine;
    private final ByteWriter scratch = new ByteWriter(2 * PAGE_BYTES);
    private long checkpointRevision;
    private @Nullable Entries left;
    private int pages;

    IndexCheckpoint(Engine engine) {
        this.engine = engine;
        this.checkpointRevision = checkpointRevision(engine);
    }

    /// Returns the revision of the last complete copy, or 0 if there is none.
    static long checkpointRevision(Engine engine) {
        byte[] row = engine.get(Column.META, MetaRows.indexCheckpointKey());
        return row == null ? 0 : new ByteReader(row).readLong();
    }

    /// Returns true if a copy is in progress, or if enough changes have been made to start a new
    /// one.
    boolean isDue(PublishedState publishedState, boolean isIdle) {
        long changes = publishedState.applied().revision() - checkpointRevision;
        long due = Math.max(CHANGES_MIN, publishedState.keys().size() / KEYS_PER_CHANGE);
        return left != null || changes >= (isIdle ? due / IDLE_DIVISOR : due);
    }

    /// Writes the next pages of the copy. If no copy is in progress, starts a copy of the given
    /// state. Returns whether more pages are left.
    boolean step(PublishedState publishedState) {
        var batch = engine.newBatch();
        var entries = left;
        if (entries == null) {
            entries = new Entries(publishedState);
            pages = 0;
            // Delete the pages of an incomplete copy that a crash may have left.
            batch.deleteRange(Column.INDEX, IndexRecord.pagesFrom(checkpointRevision + 1), IndexRecord.pagesFrom(-1));
        }
        for (int i = 0; i < STEP_PAGES && entries.hasMore(); i++) {
            scratch.clear();
            while (entries.hasMore() && scratch.size() < PAGE_BYTES) {
                entries.next().write(scratch);
            }
            batch.put(Column.INDEX, IndexRecord.pageKey(entries.revision, pages++), scratch.toByteArray());
        }
        if (entries.hasMore()) {
            left = entries;
        } else {
            left = null;
            checkpointRevision = entries.revision;
            batch.deleteRange(Column.INDEX, IndexRecord.pagesFrom(0), IndexRecord.pagesFrom(checkpointRevision));
            byte[] goneTo = IndexRecord.deletedKey(ChangeKey.from(checkpointRevision + 1));
            batch.deleteRange(Column.INDEX, IndexRecord.deletedKey(ChangeKey.from(0)), goneTo);
            batch.put(Column.META, MetaRows.indexCheckpointKey(), ChangeKey.from(checkpointRevision));
        }
        engine.write(batch);
        return left != null;
    }

    /// Records that a key was deleted, before compaction removes the row of that deletion.
    /// Otherwise a restart would load the key from the copy again.
    void recordCompactedDeletion(Engine.Batch batch, byte[] change) {
        boolean isCopied = checkpointRevision > 0 || left != null;
        if (isCopied && ChangeKey.revision(change) > checkpointRevision) {
            batch.put(Column.INDEX, IndexRecord.deletedKey(change), NOTHING);
        }
    }

    /// Iterates over the index records of one published state: first the keyspaces of modules in
    /// the order of their numbers, then the keys of clients.
    private static final class Entries {
        final long revision;
        private final Iterator<KeyspaceState> keyspaces;
        private KeyspaceState keyspace;
        private TreeCursor<KeyEntry> keys;
        private @Nullable IndexRecord next;

        Entries(PublishedState publishedState) {
            this.revision = publishedState.applied().revision();
            var all = new ArrayList<>(publishedState.modules());
            all.add(publishedState.clients());
            this.keyspaces = all.iterator();
            this.keyspace = keyspaces.next();
            this.keys = keyspace.keys().ascending(0);
            this.next = read();
        }

        boolean hasMore() {
            return next != null;
        }

        IndexRecord next() {
            var found = next;
            if (found == null) {
                throw new StoreInvariant.Violation("the index is copied to its end and no further");
            }
            next = read();
            return found;
        }

        private @Nullable IndexRecord read() {
            while (!keys.next()) {
                if (!keyspaces.hasNext()) {
                    return null;
                }
                keyspace = keyspaces.next();
                keys = keyspace.keys().ascending(0);
            }
            var entry = keys.entry();
            return new IndexRecord(
                    keyspace.number(), entry.withoutValue(), entry.valueBytes, entry.milestone, entry.account());
        }
    }
}
