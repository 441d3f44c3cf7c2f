package io.althing.feature.coordination.state;

import io.althing.store.data.Bytes;

/// A resource and how many of its units are requested.
///
/// @param units 1 or more; [#ALL] for exclusive access
public record ResourceRequest(ResourceType resourceType, Bytes name, int units) {
    /// More units than any resource has besides one exclusive holder.
    public static final int ALL = 1 << 30;

    /// Longer names are refused.
    public static final int NAME_BYTES_MAX = 1024;

    public ResourceRequest {
        InvalidArgumentException.unless(!name.isEmpty(), "the name is empty: give the resource a name");
        InvalidArgumentException.unless(
                name.length() <= NAME_BYTES_MAX,
                "the name has " + name.length() + " bytes, at most " + NAME_BYTES_MAX
                        + " are allowed: use a shorter one");
        for (byte each : name.array()) {
            InvalidArgumentException.unless(each != 0, "the name has a zero byte: remove it");
        }
        InvalidArgumentException.unless(units > 0, units + " permits were requested: ask for 1 or more");
        InvalidArgumentException.unless(
                units <= ALL, units + " permits were requested, at most " + (ALL - 1) + " are possible");
        InvalidArgumentException.unless(
                !resourceType.isSized() || units < ALL,
                "a " + resourceType.word() + " has no exclusive mode: request 1 or more of its permits");
    }

    boolean isExclusive() {
        return units == ALL;
    }

    boolean isSameResource(ResourceRequest other) {
        return resourceType == other.resourceType && name.equals(other.name);
    }
}
