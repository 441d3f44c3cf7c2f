package io.althing.feature.registry.state.datacenter;

import io.althing.feature.registry.state.Registered;
import io.althing.store.StoreView;
import io.althing.store.module.KeyspaceView;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the state of the other data centres that this cluster knows. Use [RegistryLocation] to
/// read their registries.
public record DatacentersView(KeyspaceView keys) {

    public DatacentersView(StoreView store) {
        this(store.keys(DatacentersModule.NUMBER));
    }

    /// Returns all known data centres, sorted by name. This includes those that have not responded
    /// yet.
    public List<Registered<Datacenter>> all() {
        return DatacentersModule.DATACENTERS.all().rows(keys, Integer.MAX_VALUE).stream()
                .map(Registered::of)
                .toList();
    }

    /// Returns the data centres that have a copy, sorted by round-trip time with the shortest
    /// first.
    public List<Datacenter> nearestFirst() {
        return all().stream()
                .map(Registered::value)
                .filter(Datacenter::hasCopy)
                .sorted(Comparator.comparingLong(Datacenter::roundTripMicros).thenComparing(Datacenter::name))
                .toList();
    }

    public @Nullable Registered<Datacenter> find(String name) {
        var row = DatacentersModule.DATACENTERS.row(keys, name);
        return row == null ? null : Registered.of(row);
    }
}
