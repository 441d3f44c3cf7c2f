package io.althing.feature.registry.state;

import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.store.data.KeyRange;
import io.althing.store.watch.KeyEvent;
import org.jspecify.annotations.Nullable;

/// A change of one instance, for subscribers that keep a list of instances: read the list from a
/// [RegistryView], and watch [#range] from the next revision on.
///
/// @param instance null if it was removed
public record InstanceChange(
        String service, InstanceId id, @Nullable ServiceInstance instance, long revision) {
    /// The instances of one service.
    public static KeyRange range(String service) {
        return RegistryKeys.range(RegistryKeys.INSTANCE, service);
    }

    /// The instances of all services.
    public static KeyRange range() {
        return RegistryKeys.range(RegistryKeys.INSTANCE);
    }

    /// @param event of a watch of one of the ranges
    public static InstanceChange of(KeyEvent event) {
        var pair = event.pair();
        return new InstanceChange(
                InstanceRecord.service(pair.key()),
                InstanceRecord.id(pair.key()),
                event.isDelete() ? null : InstanceRecord.decode(pair),
                pair.modRevision());
    }
}
