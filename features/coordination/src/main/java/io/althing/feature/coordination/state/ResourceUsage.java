package io.althing.feature.coordination.state;

/// How much of a resource is in use. It is stored while the resource is held or requests wait, and
/// permanently for a semaphore.
///
/// @param capacity the number of units
/// @param heldUnits held units; more than the capacity after a semaphore was made smaller
/// @param waiting the number of waiting requests
public record ResourceUsage(int capacity, long heldUnits, int holders, int waiting) {
    static final ResourceUsage FREE = new ResourceUsage(ResourceRequest.ALL, 0, 0, 0);

    boolean canHold(long units) {
        return heldUnits + units <= capacity;
    }

    boolean isIdle() {
        return holders == 0 && waiting == 0;
    }

    ResourceUsage withHeld(long units, int more) {
        return new ResourceUsage(capacity, heldUnits + units, holders + more, waiting);
    }

    ResourceUsage withWaiting(int more) {
        return new ResourceUsage(capacity, heldUnits, holders, waiting + more);
    }

    ResourceUsage withCapacity(int permits) {
        return new ResourceUsage(permits, heldUnits, holders, waiting);
    }
}
