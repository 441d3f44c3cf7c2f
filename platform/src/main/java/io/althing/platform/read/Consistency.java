package io.althing.platform.read;

/// How new the state of a read is.
public enum Consistency {
    /// It has all writes that were acknowledged before the read began. This needs a leader.
    LINEARIZABLE,

    /// It is the member's own state, which may be old.
    SERIALIZABLE
}
