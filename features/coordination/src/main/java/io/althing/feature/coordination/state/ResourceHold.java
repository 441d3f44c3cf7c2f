package io.althing.feature.coordination.state;

import io.althing.store.data.Bytes;

/// What one owner holds of one resource.
///
/// @param token the revision at which it was acquired
/// @param exclusive how often it was acquired exclusively
/// @param shared how many units are held together with other owners
/// @param request the owner's last request for it
/// @param timer the lease that releases it; 0 for none
/// @param value of an election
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
