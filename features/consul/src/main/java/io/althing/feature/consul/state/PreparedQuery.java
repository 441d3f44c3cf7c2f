package io.althing.feature.consul.state;

import io.althing.store.data.Limit;
import java.util.List;
import java.util.SortedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A stored search for service instances, which clients execute by name, also through DNS.
///
/// @param name empty for none
/// @param session the query is deleted when it ends; null for none
/// @param dnsTtl a duration as Consul writes it, such as `10s`; empty for none
public record PreparedQuery(
        UUID id, String name, @Nullable UUID session, String token, Template template, Target target, String dnsTtl) {
    /// The most characters in the name of a query, and in a name that a template answers for.
    @Limit(of = "name of a prepared query", unit = Limit.Unit.CHARACTERS)
    public static final int NAME_LENGTH_MAX = 512;

    /// Whether the query answers for all names that begin with its own. Its other fields may then refer
    /// to the requested name.
    ///
    /// @param regexp divides the name into groups; empty for none
    public record Template(boolean matchesPrefix, String regexp, boolean removesEmptyTags) {
        public static final Template NONE = new Template(false, "", false);
    }

    /// A template without a name matches all names.
    boolean hasName() {
        return !name.isEmpty() || template.matchesPrefix;
    }

    /// Which instances are found.
    ///
    /// @param nearestDatacenters how many other data centres are tried, the nearest first
    /// @param datacenters which others are tried then
    /// @param tags with `!` in front: instances must not have it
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
