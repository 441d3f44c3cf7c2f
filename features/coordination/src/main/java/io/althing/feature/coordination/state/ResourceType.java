package io.althing.feature.coordination.state;

/// The type of a resource. Each type has its own names. Lists of resources have this order.
public enum ResourceType {
    /// A mutex and a read-write lock: an exclusive holder excludes all others, shared holders
    /// exclude exclusive ones. Reentrant by owner.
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

    /// Whether the holder may acquire it again without waiting.
    boolean isReentrant() {
        return this != SEMAPHORE;
    }

    /// Whether the first request sets the number of units: the permits of a semaphore, the size of
    /// a barrier.
    boolean isSized() {
        return this == SEMAPHORE || this == BARRIER;
    }
}
