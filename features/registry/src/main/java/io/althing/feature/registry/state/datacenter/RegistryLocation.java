package io.althing.feature.registry.state.datacenter;

import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryView;
import io.althing.platform.state.Subspace;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.StoreView;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import io.althing.store.watch.KeyEvent;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Where the store has the registry of a data centre: that of this cluster, or the copy of another.
/// All readers of a [RegistryView] work on both.
public final class RegistryLocation {
    /// The registry of this cluster.
    public static final RegistryLocation LOCAL = new RegistryLocation("", null);

    private final String datacenter;
    private final @Nullable Subspace copy;

    private RegistryLocation(String datacenter, @Nullable Subspace copy) {
        this.datacenter = datacenter;
        this.copy = copy;
    }

    /// The copy of another cluster's registry.
    public static RegistryLocation copyOf(String datacenter) {
        return new RegistryLocation(datacenter, DatacentersModule.copyOf(datacenter));
    }

    /// Returns null if there is no copy of the data centre's registry.
    ///
    /// @param name in any case; empty for this cluster
    /// @param local the name of this cluster's data centre
    public static @Nullable RegistryLocation find(String name, String local, StoreView store) {
        if (name.isEmpty() || name.equalsIgnoreCase(local)) {
            return LOCAL;
        }
        String other = name.toLowerCase(Locale.ROOT);
        var known = new DatacentersView(store).find(other);
        return known != null && known.value().hasCopy() ? copyOf(other) : null;
    }

    /// The name of the data centre; empty for this cluster.
    public String datacenter() {
        return datacenter;
    }

    public boolean isCopy() {
        return copy != null;
    }

    /// How long ago the copy was last known to equal its source; 0 for the registry of this cluster.
    public long ageMillis(StoreView store, long nowMillis) {
        if (!isCopy()) {
            return 0;
        }
        var known = new DatacentersView(store).find(datacenter);
        return (known == null ? Datacenter.unknown(datacenter) : known.value()).ageMillis(nowMillis);
    }

    /// Returns the state machine that has the rows.
    public TypedStateMachine<?> stateMachine() {
        return isCopy() ? DatacentersModule.MACHINE : RegistryModule.MACHINE;
    }

    /// Returns the number of [#stateMachine].
    public int module() {
        return stateMachine().number();
    }

    public RegistryView view(StoreView store) {
        return view(store.keys(module()));
    }

    /// @param keys of [#module]
    public RegistryView view(KeyspaceView keys) {
        return new RegistryView(copy == null ? keys : copy.in(keys));
    }

    /// The range to watch in the keyspace of [#module] for a range of the registry.
    public KeyRange range(KeyRange range) {
        return copy == null ? range : copy.outer(range);
    }

    /// Translates an event of such a watch for readers of events of the registry.
    public KeyEvent event(KeyEvent event) {
        return copy == null ? event : copy.inner(event);
    }
}
