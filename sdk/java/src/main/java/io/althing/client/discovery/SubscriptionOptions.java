package io.althing.client.discovery;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How a [ServiceView] chooses instances.
///
/// @param zone of this program; empty for no preference. While the instances in the zone have at
///     least their share of the total weight, they get all calls; if they have less, others get the
///     difference
/// @param warmUp the calls to a new instance grow over this time; zero for no difference
/// @param snapshots folder for a file with the last known instances of each service, so that a
///     program that starts while the cluster is down finds them; null for none
/// @param datacenters whose instances are called while none is available in the data centre of this
///     cluster: the first one that has an available instance. The cluster must follow them
public record SubscriptionOptions(
        String zone, Duration warmUp, @Nullable Path snapshots, List<String> datacenters) {
    public SubscriptionOptions {
        datacenters = List.copyOf(datacenters);
        if (warmUp.isNegative()) {
            throw new IllegalArgumentException("the warm-up must not be negative: " + warmUp);
        }
    }

    /// No zone, a warm-up of 10 s, no snapshots, no other data centres.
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

    /// How one of the other data centres is subscribed to: it has other zones.
    SubscriptionOptions in(String datacenter) {
        return new SubscriptionOptions("", warmUp, snapshots == null ? null : snapshots.resolve(datacenter), List.of());
    }
}
