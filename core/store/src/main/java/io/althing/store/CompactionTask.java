package io.althing.store;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.encoding.ChangeKey;
import io.althing.store.encoding.ChangeRecord;
import io.althing.store.encoding.ChangeRows;
import io.althing.store.encoding.MetaRows;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import java.util.concurrent.atomic.AtomicLong;

/// Deletes compacted versions from the engine, in steps of bounded size.
///
/// After a compaction at revision R, no revision below R can be read. The task goes through the
/// revisions r up to R in order. It deletes the versions that were superseded at r and, if r is
/// below R, the records of deletions at r. The record of a deletion at R stays, because a watcher
/// may start at R; the next compaction begins at R again and deletes it. A step that a crash
/// interrupted is repeated, which is harmless.
///
/// The progress of this task differs between members, so it must never be visible in a result.
final class CompactionTask {
    /// A step is limited both in revisions and in changes, because one revision can hold many
    /// changes.
    private static final int STEP_REVISIONS = 1_000;

    private static final int STEP_CHANGES = 10_000;

    private final Engine engine;
    private final AtomicLong compactedVersions = new AtomicLong();
    private long completedRevision;

    CompactionTask(Engine engine) {
        this.engine = engine;
        this.completedRevision = completedRevision(engine);
    }

    /// Reads from the engine the revision up to which superseded versions have been deleted.
    static long completedRevision(Engine engine) {
        byte[] row = engine.get(Column.META, MetaRows.compactionKey());
        return row == null ? 0 : new ByteReader(row).readLong();
    }

    boolean hasWork(long compactedRevision) {
        return completedRevision < compactedRevision;
    }

    /// Deletes the next part of the compacted versions. Returns whether more work is left.
    boolean step(long compactedRevision) {
        if (!hasWork(compactedRevision)) {
            return false;
        }
        var batch = engine.newBatch();
        long done = compactedRevision;
        long revision = 0;
        int revisions = 0;
        int changes = 0;
        byte[] to = ChangeKey.from(compactedRevision + 1);
        try (var cursor = engine.scan(Column.CHANGES, ChangeKey.from(completedRevision), to)) {
            while (cursor.next()) {
                byte[] row = cursor.key();
                if (ChangeKey.revision(row) != revision) {
                    // Never stop at the revision where this step began, or the task would make no progress.
                    if (revision > completedRevision && (revisions >= STEP_REVISIONS || changes >= STEP_CHANGES)) {
                        done = revision;
                        break;
                    }
                    revision = ChangeKey.revision(row);
                    revisions++;
                }
                changes++;
                removeSuperseded(
                        batch,
                        row,
                        ChangeRecord.decodeHead(cursor.valueHead(ChangeRecord.MAX_HEAD_BYTES)),
                        compactedRevision);
            }
        }
        byte[] progress = new ByteWriter(Long.BYTES).writeLong(done).toByteArray();
        batch.put(Column.META, MetaRows.compactionKey(), progress);
        engine.write(batch);
        completedRevision = done;
        return hasWork(compactedRevision);
    }

    /// Returns how many old versions were deleted since the store was opened. Thread-safe.
    long compactedVersions() {
        return compactedVersions.get();
    }

    private void removeSuperseded(Engine.Batch batch, byte[] row, ChangeRecord change, long compactedRevision) {
        long revision = ChangeKey.revision(row);
        ChangeRows.deleteSuperseded(batch, ChangeKey.keyspace(row), ChangeKey.userKey(row), revision, change);
        if (change.previousRevision() != 0) {
            compactedVersions.incrementAndGet();
        }
        if (change.isDelete() && revision < compactedRevision) {
            batch.delete(Column.CHANGES, row);
        }
    }
}
