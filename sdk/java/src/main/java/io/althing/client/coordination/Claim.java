package io.althing.client.coordination;

import com.google.protobuf.ByteString;
import io.althing.api.v1.AcquireRequest;
import io.althing.api.v1.Claimant;
import io.althing.api.v1.Resource;
import io.althing.api.v1.ResourceKind;
import io.althing.client.kv.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// The resources that a client requests, with the options of the request.
///
/// @param holdAtMost the time after which the resources are released automatically; zero for no
///     limit
/// @param semaphorePermits the size with which to create a missing semaphore; 0 if the semaphore
///     must exist
record Claim(
        List<Resource> resources,
        boolean isUnfair,
        int priority,
        Duration holdAtMost,
        int semaphorePermits,
        Bytes value) {
    Claim {
        resources = List.copyOf(resources);
    }

    static Claim of(List<Resource> resources) {
        return new Claim(resources, false, 0, Duration.ZERO, 0, Bytes.EMPTY);
    }

    static Claim of(ResourceKind kind, String name, int permits) {
        return of(List.of(resource(kind, name, permits)));
    }

    static Resource resource(ResourceKind kind, String name, int permits) {
        return Resource.newBuilder()
                .setKind(kind)
                .setName(name)
                .setPermits(permits)
                .build();
    }

    Claim unfair() {
        return new Claim(resources, true, priority, holdAtMost, semaphorePermits, value);
    }

    Claim priority(int other) {
        return new Claim(resources, isUnfair, other, holdAtMost, semaphorePermits, value);
    }

    Claim holdAtMost(Duration other) {
        if (other.toSeconds() < 1) {
            throw new IllegalArgumentException("a hold limit must be at least 1 s, not " + other);
        }
        return new Claim(resources, isUnfair, priority, other, semaphorePermits, value);
    }

    Claim semaphorePermits(int other) {
        return new Claim(resources, isUnfair, priority, holdAtMost, other, value);
    }

    Claim value(Bytes other) {
        return new Claim(resources, isUnfair, priority, holdAtMost, semaphorePermits, other);
    }

    /// Builds the request for this claim.
    ///
    /// @param waitMillis how long to wait in the queue; negative for no limit
    AcquireRequest toWire(Claimant claimant, long request, long waitMillis) {
        return AcquireRequest.newBuilder()
                .setClaimant(claimant)
                .setRequest(request)
                .addAllResources(resources)
                .setWaitMillis(waitMillis)
                .setUnfair(isUnfair)
                .setPriority(priority)
                .setHoldSeconds(holdAtMost.toSeconds())
                .setSemaphorePermits(semaphorePermits)
                .setValue(value.isEmpty() ? ByteString.EMPTY : value.toByteString())
                .build();
    }

    long holdNanos() {
        return TimeUnit.SECONDS.toNanos(holdAtMost.toSeconds());
    }
}
