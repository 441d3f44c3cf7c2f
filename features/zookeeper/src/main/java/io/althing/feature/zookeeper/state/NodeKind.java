package io.althing.feature.zookeeper.state;

/// The kind of a node, which determines when the node is deleted automatically.
public enum NodeKind {
    PERSISTENT,
    /// The node is deleted when the session that created it ends.
    EPHEMERAL,
    /// The node is deleted some time after its last child was deleted.
    CONTAINER,
    /// The node is deleted once it has no children and its data has not changed for its time to
    /// live.
    TTL
}
