package io.althing.store.index;

import io.althing.store.keyspace.CompactedRevisions;
import java.util.function.Supplier;

/// The work of a store between log entries: the rows of large deletions, the removal of compacted
/// versions, and checkpoints of the index. Call it on the apply thread, when all applied entries are
/// published.
public final class StoreMaintenance {
    /// How far the published state has come.
    public record Progress(long revision, long timeMillis, CompactedRevisions compacted) {}

    private final StoreIndex storeIndex;
    private final CompactionTask compactionTask;
    private final Supplier<Progress> published;
    private final Runnable checkpoint;

    /// @param checkpoint writes a checkpoint of the index
    public StoreMaintenance(
            StoreIndex storeIndex, CompactionTask compactionTask, Supplier<Progress> published, Runnable checkpoint) {
        this.storeIndex = storeIndex;
        this.compactionTask = compactionTask;
        this.published = published;
        this.checkpoint = checkpoint;
    }

    /// Checks the structure of the index; see [StoreIndex#verify].
    public void verifyIndex() {
        storeIndex.verify();
    }

    /// Returns how many old versions were deleted. Any thread may call this.
    public long compactedVersions() {
        return compactionTask.compactedVersions();
    }

    /// Returns whether [#compactStep] has work.
    public boolean isCompactionDue() {
        return compactionTask.hasWork(published.get().compacted());
    }

    /// Deletes a bounded number of compacted versions, and returns whether more are left.
    public boolean compactStep() {
        if (storeIndex.deferredRows().step()) {
            return true;
        }
        Progress progress = published.get();
        long compactedRevision = compactionTask.highestRevision(progress.compacted());
        if (storeIndex.checkpointRevision() < compactedRevision) {
            // A start reads the changes after the last checkpoint, so none of them may be deleted.
            checkpoint.run();
        }
        return compactionTask.step(progress.compacted(), progress.revision());
    }

    /// Returns whether [#maintainIndex] has work. A checkpoint is due sooner if the member is idle.
    public boolean isIndexMaintenanceDue(boolean isIdle) {
        return !storeIndex.deferredRows().deletions().isEmpty()
                || storeIndex.isCheckpointDue(isIdle)
                || storeIndex.hasPagesToDelete(published.get().timeMillis());
    }

    /// Does the first that is due: writes some rows of a large deletion, writes a checkpoint of the
    /// index, or deletes some of its unused pages.
    public void maintainIndex(boolean isIdle) {
        if (storeIndex.deferredRows().step()) {
            return;
        }
        if (storeIndex.isCheckpointDue(isIdle)) {
            checkpoint.run();
        } else {
            storeIndex.deleteSomePages(published.get().timeMillis());
        }
    }
}
