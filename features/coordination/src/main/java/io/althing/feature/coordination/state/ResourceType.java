package io.althing.feature.coordination.state;

/// The type of a resource. Each type has its own namespace. Lists of resources are sorted in the
/// order of these constants.
public enum ResourceType {
    /// A lock that serves as a mutex or as a read-write lock. An exclusive holder excludes all
    /// other holders, and shared holders exclude only exclusive ones. The lock is reentrant for the
    /// same owner.
    LOCK,

    /// A number of permits that all owners share.
    SEMAPHORE,

    /// A lock whose holder is the leader, with a value for observers.
    ELECTION,

    /// A barrier that opens when a given number of owners have arrived, and closes when the last
    /// one has left.
    BARRIER;

    String word() {
        return switch (this) {
            case LOCK -> "lock";
            case SEMAPHORE -> "semaphore";
            case ELECTION -> "election";
            case BARRIER -> "barrier";
        };
    }

    /// Returns whether a holder may acquire the resource again without waiting.
    boolean isReentrant() {
        return this != SEMAPHORE;
    }

    /// Returns whether the request that creates the resource sets its number of units. These are
    /// the permits of a semaphore or the size of a barrier.
    boolean isSized() {
        return this == SEMAPHORE || this == BARRIER;
    }
}
