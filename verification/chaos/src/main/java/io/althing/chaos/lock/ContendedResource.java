package io.althing.chaos.lock;

import io.althing.feature.coordination.state.ResourceRequest;
import io.althing.feature.coordination.state.ResourceType;
import io.althing.store.data.Bytes;
import java.util.Locale;

/// The contended resources: one of each kind that the SDK has.
public enum ContendedResource {
    /// A mutex.
    FAIR(ResourceType.LOCK),
    /// A mutex that new requests may take before waiting ones.
    UNFAIR(ResourceType.LOCK),
    /// A mutex that is released automatically after [#HOLD_SECONDS].
    LIMITED(ResourceType.LOCK),
    /// A read-write lock.
    READ_WRITE(ResourceType.LOCK),
    /// A semaphore of [#PERMITS].
    SEMAPHORE(ResourceType.SEMAPHORE),
    /// An election.
    ELECTION(ResourceType.ELECTION);

    public static final int PERMITS = 3;
    public static final int HOLD_SECONDS = 1;

    private final ResourceType resourceType;

    ContendedResource(ResourceType resourceType) {
        this.resourceType = resourceType;
    }

    /// Its name in the cluster and in reports.
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    static ContendedResource of(String word) {
        return valueOf(word.toUpperCase(Locale.ROOT));
    }

    public ResourceType kind() {
        return resourceType;
    }

    /// An exclusive request.
    public ResourceRequest whole() {
        return new ResourceRequest(
                resourceType, Bytes.utf8(label()), this == SEMAPHORE ? PERMITS : ResourceRequest.ALL);
    }
}
