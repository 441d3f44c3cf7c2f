package io.althing.feature.consul.state;

import io.althing.store.data.Bytes;
import java.util.UUID;

/// A Consul user event: a message to all clients that list events. Each filter is a regular
/// expression, or empty for no filter.
public record UserEvent(
        UUID id, String name, Bytes payload, String nodeFilter, String serviceFilter, String tagFilter) {
    /// Returns the id for an event that is fired at the given revision. Consul's clients compute
    /// the index of an event as the exclusive or of the two halves of its id. The id is constructed
    /// so that this index equals the revision.
    ///
    /// @param random a random number, from which both halves of the id are derived
    static UUID id(long random, long revision) {
        // Set the version and variant bits that RFC 9562 requires of a random UUID.
        long high = random & ~0xC000_0000_0000_F000L | 0x8000_0000_0000_4000L;
        return new UUID(high, high ^ revision);
    }

    /// Returns the revision at which the event was fired.
    public long revision() {
        return id.getMostSignificantBits() ^ id.getLeastSignificantBits();
    }
}
