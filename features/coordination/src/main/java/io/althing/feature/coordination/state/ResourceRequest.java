package io.althing.feature.coordination.state;

import static io.althing.feature.coordination.state.CoordinationReason.require;

import io.althing.platform.encoding.Validated;
import io.althing.store.data.Bytes;

/// A resource and how many of its units are requested.
///
/// @param units 1 or more; [#ALL] for exclusive access
public record ResourceRequest(ResourceType resourceType, Bytes name, int units) implements Validated {
    /// The number of units that stands for exclusive access. It is the whole capacity of a lock,
    /// and more than the capacity of any semaphore.
    public static final int ALL = 1 << 30;

    @Override
    public void validate() {
        ResourceId.validateName(name);
        require(units > 0, units + " permits were requested: ask for 1 or more");
        require(units <= ALL, units + " permits were requested, at most " + (ALL - 1) + " are possible");
        require(
                !resourceType.isSized() || units < ALL,
                "a " + resourceType.word() + " has no exclusive mode: request 1 or more of its permits");
    }

    public ResourceId id() {
        return new ResourceId(resourceType, name);
    }

    boolean isExclusive() {
        return units == ALL;
    }
}
