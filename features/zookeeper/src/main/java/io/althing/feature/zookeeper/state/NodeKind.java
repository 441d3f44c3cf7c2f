package io.althing.feature.zookeeper.state;

/// How long a node lives.
public enum NodeKind {
    PERSISTENT,
    /// Deleted with its session.
    EPHEMERAL,
    /// Deleted some time after its last child.
    CONTAINER,
    /// Deleted once it has no child and did not change for a time.
    TTL
}
