package io.althing.node;

import io.althing.raft.log.LogEntry;
import io.althing.store.cluster.AppliedPosition;
import io.althing.store.engine.Engine;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Gives the backup access to a member's committed and applied log entries, and to copies of its
/// store. Thread-safe.
public interface CommittedLog {
    /// How far this member has applied the log, and whether it leads.
    ///
    /// @param ledTerm the current term if this member leads it and has applied an entry of it;
    ///     otherwise 0. It is always 0 in a standby
    record LogStatus(long ledTerm, AppliedPosition applied) {}

    /// A copy of the whole store as of an applied entry. The caller must close the checkpoint.
    record StoreCopy(AppliedPosition applied, Engine.Checkpoint checkpoint) {}

    long clusterId();

    LogStatus status();

    /// Returns whether the members' wall clocks have jumped ahead while the cluster's own time has
    /// not yet followed them. The clocks may be wrong, so nothing may be deleted because of its age
    /// during this time.
    default boolean isClockJumpHeld() {
        return false;
    }

    /// Returns the latest time that is provably at least `age` ago, whatever the wall clocks have
    /// done since. A log that does not know returns the end of time.
    default Instant timestampAgo(Duration age) {
        return Instant.ofEpochMilli(Long.MAX_VALUE);
    }

    /// Reads the entries from `fromIndex` to `toIndex` (both inclusive), up to a total size of
    /// `maxBytes`. The first entry is returned even if it is larger. The entries must be applied.
    /// The list is empty if they are compacted, or if the cluster was a standby when it wrote them.
    ///
    /// @throws IOException if that part of the journal is damaged
    List<LogEntry> read(long fromIndex, long toIndex, int maxBytes) throws IOException;

    /// Reports that the backup contains all entries up to `index`. The member keeps later entries
    /// in its journal for the backup, up to a size limit.
    void archived(long index);

    /// Creates a copy of the store. Writes are paused only while hard links to its files are
    /// created.
    CompletableFuture<StoreCopy> copyStore();
}
