package io.althing.store.index;

import io.althing.store.account.OldVersions;
import io.althing.store.data.ByteReader;
import io.althing.store.encoding.ChangeKey;
import io.althing.store.encoding.ChangeRecord;
import io.althing.store.encoding.ChangeRows;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.encoding.MetaRows;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.keyspace.CompactedRevisions;
import java.util.ArrayDeque;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Deletes compacted versions from the engine, in steps of bounded size.
///
/// After a compaction of a keyspace at revision R, no revision below R can be read. The task goes
/// through the revisions r up to R in order. It deletes the versions that were superseded at r and,
/// if r is below R, the records of deletions at r. The record of a deletion at R stays, because a
/// watcher may start at R; the next compaction begins at R again and deletes it. A step that a
/// crash interrupted is repeated, which is harmless.
///
/// The progress of this task differs between members, so it must never be visible in a result.
public final class CompactionTask {
    /// Steps are small, because every write waits for the current step.
    private static final int STEP_REVISIONS_MIN = 64;

    private static final int STEP_REVISIONS_MAX = 20_000;

    /// A step is also limited in changes, because one revision can hold many changes. So a step can
    /// end within a revision. The limit is high, so that large transactions cannot outrun the task.
    private static final int STEP_CHANGES_MIN = 10_000;

    private static final int CHANGES_PER_REVISION = 10;

    /// @param row the first row that is not yet processed
    /// @param compactedRevision the target of the interrupted step, which holds for its
    ///     continuation
    private record Interruption(byte[] row, long compactedRevision) {}

    private final Engine engine;
    private final OldVersions oldVersions;
    private final AtomicLong compactedVersions = new AtomicLong();

    /// The numbers of all keyspaces. They take turns, so the one that is first is served next.
    private final ArrayDeque<Integer> keyspaces = new ArrayDeque<>();

    /// For each keyspace, the revision up to which superseded versions have been deleted.
    private final long[] completed = new long[KeyspaceId.MAX + 1];

    /// Where the last step has ended within a revision, or null if it has ended between two.
    private @Nullable Interruption interruption;

    /// The bytes, by account, of the deleted versions that [#oldVersions] still counts. They are
    /// subtracted when their revision is completed, because a crash repeats an incomplete one.
    private final TreeMap<Long, Long> uncountedBytes = new TreeMap<>();

    /// The store's revision at the last step, if that step left work; otherwise 0.
    private long revisionAtLastStep;

    public CompactionTask(Engine engine, OldVersions oldVersions, List<Integer> modules) {
        this.engine = engine;
        this.oldVersions = oldVersions;
        keyspaces.add(KeyspaceId.CLIENTS);
        keyspaces.addAll(modules);
        keyspaces.forEach(keyspace -> completed[keyspace] = completedRevision(engine, keyspace));
    }

    /// Reads from the engine the revision up to which superseded versions have been deleted.
    public static long completedRevision(Engine engine, int keyspace) {
        byte[] row = engine.get(Column.META, MetaRows.compactionKey(keyspace));
        return row == null ? 0 : new ByteReader(row).readLong();
    }

    public boolean hasWork(CompactedRevisions compacted) {
        return highestRevision(compacted) > 0;
    }

    /// Returns the highest compacted revision whose versions are not all deleted, or 0 for none.
    public long highestRevision(CompactedRevisions compacted) {
        long highest = 0;
        for (int keyspace : keyspaces) {
            if (completed[keyspace] < compacted.of(keyspace)) {
                highest = Math.max(highest, compacted.of(keyspace));
            }
        }
        return highest;
    }

    /// Deletes the next part of the compacted versions. Returns whether more work is left.
    ///
    /// @param storeRevision the store's current revision. A step covers twice as many revisions as
    ///     were written since the last one, so that heavy writing cannot outrun the task
    public boolean step(CompactedRevisions compacted, long storeRevision) {
        if (!hasWork(compacted)) {
            return false;
        }
        long written = revisionAtLastStep == 0 ? 0 : storeRevision - revisionAtLastStep;
        int revisionsMax = Math.clamp(2 * written, STEP_REVISIONS_MIN, STEP_REVISIONS_MAX);
        if (interruption instanceof Interruption(var row, var compactedRevision)) {
            step(row, compactedRevision, revisionsMax);
        } else {
            int keyspace;
            do {
                keyspace = keyspaces.remove();
                keyspaces.add(keyspace);
            } while (completed[keyspace] >= compacted.of(keyspace));
            step(ChangeKey.from(keyspace, completed[keyspace]), compacted.of(keyspace), revisionsMax);
        }
        boolean hasMore = hasWork(compacted);
        revisionAtLastStep = hasMore ? storeRevision : 0;
        return hasMore;
    }

    private void step(byte[] from, long compactedRevision, int revisionsMax) {
        int keyspace = ChangeKey.keyspace(from);
        var batch = engine.newBatch();
        long done = completed[keyspace];
        long revision = ChangeKey.revision(from);
        int revisions = 0;
        int changes = 0;
        interruption = null;
        byte[] to = ChangeKey.from(keyspace, compactedRevision + 1);
        try (var cursor = engine.scan(Column.CHANGES, from, to)) {
            while (true) {
                boolean hasRow = cursor.next();
                byte[] row = hasRow ? cursor.key() : to;
                if (ChangeKey.revision(row) != revision) {
                    uncountedBytes.forEach((account, bytes) -> oldVersions.remove(keyspace, account, bytes));
                    uncountedBytes.clear();
                    revision = ChangeKey.revision(row);
                    done = revision - 1;
                    if (!hasRow || ++revisions > revisionsMax) {
                        break;
                    }
                }
                if (++changes > Math.max(STEP_CHANGES_MIN, revisionsMax * CHANGES_PER_REVISION)) {
                    interruption = new Interruption(row, compactedRevision);
                    break;
                }
                var change = ChangeRecord.decodeHead(cursor.valueHead(ChangeRecord.MAX_HEAD_BYTES));
                removeSuperseded(batch, row, change, compactedRevision);
            }
        }
        batch.put(Column.META, MetaRows.compactionKey(keyspace), MetaRows.revisionRow(done));
        oldVersions.writeTo(batch);
        engine.write(batch);
        completed[keyspace] = done;
    }

    /// Returns how many old versions were deleted since the store was opened. Thread-safe.
    public long compactedVersions() {
        return compactedVersions.get();
    }

    private void removeSuperseded(Engine.Batch batch, byte[] row, ChangeRecord change, long compactedRevision) {
        long revision = ChangeKey.revision(row);
        int keyspace = ChangeKey.keyspace(row);
        boolean isRowDeleted = change.isDelete() && revision < compactedRevision;
        // The revision at which a step begins is visited a second time, but only for its deletions.
        if (revision > completed[keyspace] && change.previousRevision() != 0) {
            ChangeRows.deleteSuperseded(batch, keyspace, ChangeKey.userKey(row), revision, change);
            long bytes = OldVersions.bytesOf(change.previous());
            if (isRowDeleted) {
                // A repetition will not find this row.
                oldVersions.remove(keyspace, change.previous().account(), bytes);
            } else {
                uncountedBytes.merge(change.previous().account(), bytes, Long::sum);
            }
            compactedVersions.incrementAndGet();
        }
        if (isRowDeleted) {
            batch.delete(Column.CHANGES, row);
        }
    }
}
