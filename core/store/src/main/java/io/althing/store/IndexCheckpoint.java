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

/// Copies the index into the engine from time to time, a bounded step at a time: a start reads the
/// last complete copy and the changes since, not all changes.
///
/// The copy is of one published state, which does not change while later entries are applied. The
/// engine keeps the order of batches, so after a crash all versions that a copy refers to exist.
/// When compaction deletes the record of a deletion, a key in the last copy would exist again after
/// a restart: such deletions are recorded here until the next copy. Belongs to the applying thread.
final class IndexCheckpoint {
    /// To read a change at the start takes as long as to copy about ten entries. So a copy is made
    /// once there are many changes, but not so often that it slows writes down.
    private static final long CHANGES_MIN = 250_000;

    private static final int KEYS_PER_CHANGE = 2;

    /// An idle member makes a copy after this fraction of the changes.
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

    /// The revision of the last complete copy; 0 if there is none.
    static long checkpointRevision(Engine engine) {
        byte[] row = engine.get(Column.META, MetaRows.indexCheckpointKey());
        return row == null ? 0 : new ByteReader(row).readLong();
    }

    /// Whether a copy is under way, or many changes have been made since the last one.
    boolean isDue(PublishedState publishedState, boolean isIdle) {
        long changes = publishedState.applied().revision() - checkpointRevision;
        long due = Math.max(CHANGES_MIN, publishedState.keys().size() / KEYS_PER_CHANGE);
        return left != null || changes >= (isIdle ? due / IDLE_DIVISOR : due);
    }

    /// Writes the next pages; begins a copy of this state if none is under way. Returns whether
    /// more is left.
    boolean step(PublishedState publishedState) {
        var batch = engine.newBatch();
        var entries = left;
        if (entries == null) {
            entries = new Entries(publishedState);
            pages = 0;
            // Pages of a copy that a crash interrupted.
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

    /// Records a deletion whose change is about to be deleted.
    void recordCompactedDeletion(Engine.Batch batch, byte[] change) {
        boolean isCopied = checkpointRevision > 0 || left != null;
        if (isCopied && ChangeKey.revision(change) > checkpointRevision) {
            batch.put(Column.INDEX, IndexRecord.deletedKey(change), NOTHING);
        }
    }

    /// The index records of one state: keyspaces of modules by number, then clients' keys.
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
