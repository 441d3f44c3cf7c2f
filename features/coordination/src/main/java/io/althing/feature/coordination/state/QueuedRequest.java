package io.althing.feature.coordination.state;

/// A waiting request.
///
/// @param place the revision of the request
public record QueuedRequest(long place, CoordinationRequest.Acquire ask) {
    CoordinationTables.QueueKey keyIn(ResourceId resource) {
        return new CoordinationTables.QueueKey(resource, -(long) ask.options().priority(), place);
    }
}
