package io.althing.feature.coordination.state;

import io.althing.store.data.Bytes;

/// Records what one owner holds of one resource.
///
/// @param token the fencing token, which is the revision at which the resource was acquired
/// @param exclusive how many times the owner has acquired the resource exclusively without
///     releasing it
/// @param shared the number of units that the owner holds in shared mode
/// @param request the number of the owner's latest request for this resource
/// @param timer the lease whose end releases the hold; 0 if the hold has no time limit
/// @param value the value that the observers of an election see
public record ResourceHold(long token, int exclusive, int shared, long request, long timer, Bytes value) {
    long units() {
        return exclusive > 0 ? ResourceRequest.ALL : shared;
    }

    ResourceHold with(ResourceRequest resourceRequest, long theRequest) {
        return resourceRequest.isExclusive()
                ? new ResourceHold(token, exclusive + 1, shared, theRequest, timer, value)
                : new ResourceHold(token, exclusive, shared + resourceRequest.units(), theRequest, timer, value);
    }

    boolean has(ResourceRequest resourceRequest) {
        return resourceRequest.isExclusive() ? exclusive > 0 : shared >= resourceRequest.units();
    }

    ResourceHold without(ResourceRequest resourceRequest, long theRequest) {
        return resourceRequest.isExclusive()
                ? new ResourceHold(token, exclusive - 1, shared, theRequest, timer, value)
                : new ResourceHold(token, exclusive, shared - resourceRequest.units(), theRequest, timer, value);
    }

    ResourceHold withValue(Bytes other) {
        return new ResourceHold(token, exclusive, shared, request, timer, other);
    }

    ResourceHold withoutTimer() {
        return new ResourceHold(token, exclusive, shared, request, 0, value);
    }
}
