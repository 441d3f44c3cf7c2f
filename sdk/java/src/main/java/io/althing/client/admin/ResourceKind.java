package io.althing.client.admin;

/// The kinds of resources that sessions hold. Each kind has its own names.
public enum ResourceKind {
    /// A mutex or a read-write lock.
    LOCK,
    SEMAPHORE,
    /// A lock whose holder is the leader.
    ELECTION,
    BARRIER;

    static ResourceKind of(io.althing.api.v1.ResourceKind wire) {
        return valueOf(wire.name());
    }

    io.althing.api.v1.ResourceKind toWire() {
        return io.althing.api.v1.ResourceKind.valueOf(name());
    }
}
