package io.althing.node;

import io.althing.raft.log.LogEntry;
import io.althing.store.Store;
import io.althing.store.engine.Engine;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The committed and applied part of a member's log, and copies of the store. Backups are made from
/// it. All methods may be called from any thread.
public interface CommittedLog {
    /// @param ledTerm the term in which this member leads and has applied an entry; 0 if it does
    ///     not lead
    record LogStatus(long ledTerm, Store.Applied applied) {}

    /// The whole store as of an applied entry. The caller closes the checkpoint.
    record StoreCopy(Store.Applied applied, Engine.Checkpoint checkpoint) {}

    long clusterId();

    LogStatus status();

    /// Whether the clocks have jumped ahead and may return, so that nothing must be deleted for its age.
    default boolean isClockJumpHeld() {
        return false;
    }

    /// Reads entries from `fromIndex` to `toIndex`, which must be applied: at least one, then up to
    /// `maxBytes`. Empty if they are compacted.
    ///
    /// @throws IOException if the journal is damaged there
    List<LogEntry> read(long fromIndex, long toIndex, int maxBytes) throws IOException;

    /// The backup has everything up to `index`. Later entries are kept for it, within limits.
    void archived(long index);

    /// Copies the store. Writes wait only while its files are linked.
    CompletableFuture<StoreCopy> copyStore();
}
