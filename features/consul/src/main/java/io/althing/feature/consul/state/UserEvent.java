package io.althing.feature.consul.state;

import io.althing.store.data.Bytes;
import java.util.UUID;

/// A message to all clients that list events. Filters are regular expressions, empty for none.
public record UserEvent(
        UUID id, String name, Bytes payload, String nodeFilter, String serviceFilter, String tagFilter) {
    /// Returns the id of the event that is fired at a revision. Clients compute the index of an event
    /// from its id, as the exclusive or of its halves: with this id it is the revision.
    ///
    /// @param random both halves must look random
    static UUID id(long random, long revision) {
        // Version 4 and variant 1, as RFC 9562 defines random ids.
        long high = random & ~0xC000_0000_0000_F000L | 0x8000_0000_0000_4000L;
        return new UUID(high, high ^ revision);
    }

    /// The revision at which the event was fired.
    public long revision() {
        return id.getMostSignificantBits() ^ id.getLeastSignificantBits();
    }
}
