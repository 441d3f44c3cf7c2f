package io.althing.chaos.lock;

import io.althing.feature.coordination.state.ResourceRequest;
import io.althing.feature.coordination.state.ResourceType;
import io.althing.store.data.Bytes;
import java.util.Locale;

/// The resources that the lock clients compete for. There is one for each kind of lock that the SDK
/// offers.
public enum ContendedResource {
    /// A mutex that is granted in the order of the requests.
    FAIR(ResourceType.LOCK),
    /// A mutex that a new request may acquire ahead of waiting requests.
    UNFAIR(ResourceType.LOCK),
    /// A mutex that is released automatically after [#HOLD_SECONDS].
    LIMITED(ResourceType.LOCK),
    /// A read-write lock.
    READ_WRITE(ResourceType.LOCK),
    /// A semaphore with [#PERMITS] permits.
    SEMAPHORE(ResourceType.SEMAPHORE),
    /// A leader election.
    ELECTION(ResourceType.ELECTION);

    public static final int PERMITS = 3;
    public static final int HOLD_SECONDS = 1;

    private final ResourceType resourceType;

    ContendedResource(ResourceType resourceType) {
        this.resourceType = resourceType;
    }

    /// Returns the resource's name in the cluster and in reports.
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    static ContendedResource of(String word) {
        return valueOf(word.toUpperCase(Locale.ROOT));
    }

    /// Returns a request for the whole resource: all permits of the semaphore, or otherwise
    /// exclusive access.
    public ResourceRequest whole() {
        return new ResourceRequest(
                resourceType, Bytes.utf8(label()), this == SEMAPHORE ? PERMITS : ResourceRequest.ALL);
    }
}
