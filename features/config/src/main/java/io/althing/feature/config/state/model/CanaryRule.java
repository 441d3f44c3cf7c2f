package io.althing.feature.config.state.model;

import io.althing.platform.encoding.Validated;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.zip.CRC32;

/// Which clients get a canary: those with one of the IP addresses or labels, and a share of the
/// others.
///
/// @param ips `*` for all
/// @param zones the share is one of the clients in these zones; empty for all zones
/// @param percent 0 to 100. Clients that are in a share are also in each larger one
public record CanaryRule(SortedSet<String> ips, SortedSet<String> labels, SortedSet<String> zones, int percent)
        implements Validated {
    private static final String ALL = "*";
    private static final int PERCENT_MAX = 100;

    /// Spreads ids that differ in their last digit only.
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

    /// @param namespace so that not always the same clients take the risk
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
