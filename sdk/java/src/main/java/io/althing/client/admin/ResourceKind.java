package io.althing.client.admin;

/// The kinds of resources that a session can hold. Resources of different kinds are independent,
/// even if they have the same name.
public enum ResourceKind {
    /// A mutex or a read-write lock.
    LOCK,
    SEMAPHORE,
    /// A lock whose holder is the leader.
    ELECTION,
    BARRIER;

    io.althing.api.v1.ResourceKind toWire() {
        return io.althing.api.v1.ResourceKind.valueOf(name());
    }
}
