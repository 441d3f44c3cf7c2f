package io.althing.platform.read;

/// Specifies how up to date the state that a read sees must be.
public enum Consistency {
    /// The read sees all writes that were acknowledged before it began. This needs a leader.
    LINEARIZABLE,

    /// The read sees the member's local state, which may be stale. This works without a leader.
    SERIALIZABLE
}
