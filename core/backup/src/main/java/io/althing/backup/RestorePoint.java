package io.althing.backup;

import java.time.Instant;

/// Selects which past state of a cluster to restore.
public sealed interface RestorePoint {
    /// The latest archived state.
    record Latest() implements RestorePoint {}

    /// The last state at or before this time.
    record At(Instant time) implements RestorePoint {}

    /// The state in which the store reached this revision.
    record Revision(long revision) implements RestorePoint {}

    /// The state after this log entry.
    record Index(long index) implements RestorePoint {}
}
