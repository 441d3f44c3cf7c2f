package io.althing.protocol.dns.answer;

import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;

/// Finds the records for the questions that a [DnsResponder] has parsed.
interface AnswerSource {
    /// Returns the zone that contains the name, or null if the name is outside of the served
    /// domains.
    @Nullable
    ZoneRecords zone(Name name);

    /// Returns the answer for a name and a record type.
    ///
    /// @param instancesMax the most instances of a service to include
    DnsAnswer find(Name name, int type, int instancesMax);

    /// Returns whether all clients may ask for the names of other domains too.
    default boolean offersRecursion() {
        return false;
    }
}
