package io.althing.client.discovery;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The options that control how a [ServiceView] picks instances.
///
/// @param zone this application's zone; empty for no preference. If the zone has at least an equal
///     share of the total weight, all calls stay in it. Otherwise the excess calls go to other
///     zones.
/// @param warmUp the time over which a new instance ramps up to its full share of calls; zero for
///     no warm-up
/// @param snapshots the folder in which the last known instances are saved, so that the application
///     can start while the cluster is down; null to save nothing
/// @param datacenters the fallback data centres. While no local instance is available, the view
///     uses the first of them that has one. The cluster must be configured to copy their services.
public record SubscriptionOptions(
        String zone, Duration warmUp, @Nullable Path snapshots, List<String> datacenters) {
    public SubscriptionOptions {
        datacenters = List.copyOf(datacenters);
        if (warmUp.isNegative()) {
            throw new IllegalArgumentException("the warm-up must not be negative: " + warmUp);
        }
    }

    /// Returns options with a warm-up of 10 s, and without a zone, snapshots or fallback data
    /// centres.
    public static SubscriptionOptions defaults() {
        return new SubscriptionOptions("", Duration.ofSeconds(10), null, List.of());
    }

    public SubscriptionOptions zone(String other) {
        return new SubscriptionOptions(other, warmUp, snapshots, datacenters);
    }

    public SubscriptionOptions warmUp(Duration other) {
        return new SubscriptionOptions(zone, other, snapshots, datacenters);
    }

    public SubscriptionOptions snapshots(Path folder) {
        return new SubscriptionOptions(zone, warmUp, folder, datacenters);
    }

    /// Falls back to these data centres, in this order.
    public SubscriptionOptions datacenters(String... names) {
        return new SubscriptionOptions(zone, warmUp, snapshots, List.of(names));
    }

    /// Returns the options for subscribing to a fallback data centre. They have no zone, because
    /// its zones differ from the local ones.
    SubscriptionOptions in(String datacenter) {
        return new SubscriptionOptions("", warmUp, snapshots == null ? null : snapshots.resolve(datacenter), List.of());
    }
}
