package io.althing.feature.coordination.state;

import static io.althing.feature.coordination.state.CoordinationReason.require;

import io.althing.platform.encoding.Validated;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;

/// Identifies a lock, semaphore, election or barrier by its type and name.
public record ResourceId(ResourceType resourceType, Bytes name) implements Validated {
    @Limit(of = "name of a lock, semaphore, election or barrier", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES)
    public static final int NAME_BYTES_MAX = 1024;

    @Override
    public void validate() {
        validateName(name);
    }

    /// Checks the name of a resource, a counter, a rate limit or a pool of worker numbers.
    public static void validateName(Bytes name) {
        require(!name.isEmpty(), "the name is empty: give the resource a name");
        require(
                name.length() <= NAME_BYTES_MAX,
                "the name has " + name.length() + " bytes, at most " + NAME_BYTES_MAX
                        + " are allowed: use a shorter one");
        for (byte each : name.array()) {
            require(each != 0, "the name has a zero byte: remove it");
        }
    }

    @Override
    public String toString() {
        return resourceType.word() + " \"" + name + "\"";
    }
}
