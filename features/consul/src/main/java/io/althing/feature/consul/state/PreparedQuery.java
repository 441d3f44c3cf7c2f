package io.althing.feature.consul.state;

import io.althing.store.data.Limit;
import java.util.List;
import java.util.SortedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A stored search for service instances. Clients execute it by name, over HTTP or through DNS.
///
/// @param name the name of the query; empty if it has none
/// @param session the session whose end deletes the query; null if there is none
/// @param dnsTtl the TTL of DNS answers in Consul's format, such as `10s`; empty if it is not set
public record PreparedQuery(
        UUID id, String name, @Nullable UUID session, String token, Template template, Target target, String dnsTtl) {
    /// The maximum number of characters in the name of a query, and in a requested name that a
    /// template matches.
    @Limit(of = "name of a prepared query", per = Limit.Per.REQUEST, unit = Limit.Unit.CHARACTERS)
    public static final int NAME_LENGTH_MAX = 512;

    /// The settings that make a query a template. A template answers for all names that begin with
    /// its own name, and its other fields may refer to the requested name.
    ///
    /// @param matchesPrefix whether the query is a template
    /// @param regexp a regular expression that divides the requested name into groups; empty if
    ///     there is none
    public record Template(boolean matchesPrefix, String regexp, boolean removesEmptyTags) {
        public static final Template NONE = new Template(false, "", false);
    }

    /// Returns whether the query can be found by name. This includes a template with an empty name,
    /// which matches all names.
    boolean hasName() {
        return !name.isEmpty() || template.matchesPrefix;
    }

    /// Describes which service instances the query finds.
    ///
    /// @param nearestDatacenters how many other data centres are tried on failover, the nearest
    ///     first
    /// @param datacenters the data centres that are tried after the nearest ones
    /// @param tags the tags that an instance must have; a tag with a leading `!` must be absent
    public record Target(
            String service,
            int nearestDatacenters,
            List<String> datacenters,
            boolean onlyPassing,
            List<String> ignoredChecks,
            String near,
            List<String> tags,
            SortedMap<String, String> nodeMeta,
            SortedMap<String, String> serviceMeta) {
        public Target {
            datacenters = List.copyOf(datacenters);
            ignoredChecks = List.copyOf(ignoredChecks);
            tags = List.copyOf(tags);
        }
    }
}
