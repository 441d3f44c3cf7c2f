package io.althing.feature.config.state.model;

import io.althing.platform.encoding.Validated;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.zip.CRC32;

/// Selects the clients that receive a canary: all clients that have one of the IP addresses or
/// labels, plus a percentage of the other clients.
///
/// @param ips the IP addresses of selected clients; `*` selects all clients
/// @param zones the zones to which the percentage applies; empty for all zones
/// @param percent a percentage from 0 to 100. Raising it keeps all clients that were already
///     selected
public record CanaryRule(SortedSet<String> ips, SortedSet<String> labels, SortedSet<String> zones, int percent)
        implements Validated {
    private static final String ALL = "*";
    private static final int PERCENT_MAX = 100;

    /// A multiplier that spreads the hashes of ids which differ only in their last digit.
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    public CanaryRule {
        ips = Collections.unmodifiableSortedSet(new TreeSet<>(ips));
        labels = Collections.unmodifiableSortedSet(new TreeSet<>(labels));
        zones = Collections.unmodifiableSortedSet(new TreeSet<>(zones));
    }

    @Override
    public void validate() {
        if (percent < 0 || percent > PERCENT_MAX) {
            throw new IllegalArgumentException("the percentage of a canary must be 0 to 100, not " + percent);
        }
    }

    /// Returns whether the rule selects the client.
    ///
    /// @param namespace influences which clients are in the percentage, so that the same clients do
    ///     not take the risk of every canary
    public boolean matches(ConfigClient client, NamespaceId namespace) {
        if (client.equals(ConfigClient.NONE)) {
            return false;
        }
        return ips.contains(ALL)
                || ips.contains(client.ip())
                || client.labels().stream().anyMatch(labels::contains)
                || (zones.isEmpty() || zones.contains(client.zone())) && share(client, namespace) < percent;
    }

    /// Returns a number from 0 to 99 that depends on the client and the namespace only.
    private static int share(ConfigClient client, NamespaceId namespace) {
        var hash = new CRC32();
        hash.update((namespace.path() + "/" + client.id()).getBytes(StandardCharsets.UTF_8));
        return (int) Math.unsignedMultiplyHigh(hash.getValue() * GOLDEN_RATIO, PERCENT_MAX);
    }
}
