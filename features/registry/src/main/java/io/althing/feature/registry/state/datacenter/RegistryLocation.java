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

/// Identifies where the store keeps the registry of a data centre: either this cluster's own
/// registry, or the copy of another. Code that reads a [RegistryView] works with both.
public final class RegistryLocation {
    /// The registry of this cluster.
    public static final RegistryLocation LOCAL = new RegistryLocation("", null);

    private final String datacenter;
    private final @Nullable Subspace copy;

    private RegistryLocation(String datacenter, @Nullable Subspace copy) {
        this.datacenter = datacenter;
        this.copy = copy;
    }

    /// Returns the location of the copy of another data centre's registry, whether or not that copy
    /// exists.
    public static RegistryLocation copyOf(String datacenter) {
        return new RegistryLocation(datacenter, DatacentersModule.copyOf(datacenter));
    }

    /// Returns the location of a data centre's registry, or null if there is no copy of it.
    ///
    /// @param name the name of the data centre, in upper or lower case; empty for this cluster
    /// @param local the name of this cluster's data centre
    public static @Nullable RegistryLocation find(String name, String local, StoreView store) {
        if (name.isEmpty() || name.equalsIgnoreCase(local)) {
            return LOCAL;
        }
        String other = name.toLowerCase(Locale.ROOT);
        var known = new DatacentersView(store).find(other);
        return known != null && known.value().hasCopy() ? copyOf(other) : null;
    }

    /// Returns the name of the data centre, or the empty string for this cluster.
    public String datacenter() {
        return datacenter;
    }

    public boolean isCopy() {
        return copy != null;
    }

    /// Returns how long ago the copy was last known to equal its source, or 0 for this cluster's
    /// own registry.
    public long ageMillis(StoreView store, long nowMillis) {
        return isCopy() ? source(store).ageMillis(nowMillis) : 0;
    }

    /// Returns what this member knows about the data centre that this registry is copied from.
    public Datacenter source(StoreView store) {
        var known = new DatacentersView(store).find(datacenter);
        return known == null ? Datacenter.unknown(datacenter) : known.value();
    }

    /// Returns the state machine whose keyspace contains this registry.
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

    /// Returns a view of this registry.
    ///
    /// @param keys the keyspace of [#module]
    public RegistryView view(KeyspaceView keys) {
        return new RegistryView(copy == null ? keys : copy.in(keys));
    }

    /// Translates a range of the registry's keys into the range to watch in the keyspace of
    /// [#module].
    public KeyRange range(KeyRange range) {
        return copy == null ? range : copy.outer(range);
    }

    /// Translates an event from a watch of [#range] back into an event with the registry's own
    /// keys.
    public KeyEvent event(KeyEvent event) {
        return copy == null ? event : copy.inner(event);
    }
}
