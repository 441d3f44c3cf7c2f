package io.althing.node.maintenance;

import java.time.Duration;

/// Says how much of the history of keys a cluster keeps before it compacts automatically.
public sealed interface CompactionPolicy {
    /// Keeps all history until a client requests a compaction.
    record Off() implements CompactionPolicy {}

    /// Versions that were superseded more than `retention` ago are removed.
    record Periodic(Duration retention) implements CompactionPolicy {}

    /// Keeps the given number of most recent revisions.
    record Revisions(long revisions) implements CompactionPolicy {}
}
