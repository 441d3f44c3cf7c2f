package io.althing.feature.coordination.state;

import io.althing.store.data.Bytes;

/// The state of a resource. Stored while it is held or requests wait, that of a semaphore
/// permanently.
///
/// @param capacity the number of units
/// @param heldUnits held units; more than the capacity after a semaphore was made smaller
/// @param waiting the number of waiting requests
record ResourceState(int capacity, long heldUnits, int holders, int waiting) {
    static final ResourceState FREE = new ResourceState(ResourceRequest.ALL, 0, 0, 0);

    boolean canHold(long units) {
        return heldUnits + units <= capacity;
    }

    boolean isIdle() {
        return holders == 0 && waiting == 0;
    }

    ResourceState withHeld(long units, int more) {
        return new ResourceState(capacity, heldUnits + units, holders + more, waiting);
    }

    ResourceState withWaiting(int more) {
        return new ResourceState(capacity, heldUnits, holders, waiting + more);
    }

    ResourceState withCapacity(int permits) {
        return new ResourceState(permits, heldUnits, holders, waiting);
    }

    Bytes encode() {
        return new FieldCodec.Writer()
                .int32(capacity)
                .int64(heldUnits)
                .int32(holders)
                .int32(waiting)
                .toBytes();
    }

    static ResourceState decode(Bytes value) {
        var reader = new FieldCodec.Reader(value);
        return new ResourceState(reader.int32(), reader.int64(), reader.int32(), reader.int32());
    }
}
