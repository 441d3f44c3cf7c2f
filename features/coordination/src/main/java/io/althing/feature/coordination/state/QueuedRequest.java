package io.althing.feature.coordination.state;

/// A request that is waiting for its resources.
///
/// @param place the revision at which the request was queued
public record QueuedRequest(long place, CoordinationRequest.Acquire ask) {
    CoordinationTables.QueueKey keyIn(ResourceId resource) {
        return new CoordinationTables.QueueKey(resource, -(long) ask.options().priority(), place);
    }
}
