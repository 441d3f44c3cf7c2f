package io.althing.feature.registry.state;

import static io.althing.feature.registry.state.RegistryTables.INSTANCES;

import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.store.data.KeyRange;
import io.althing.store.watch.KeyEvent;
import org.jspecify.annotations.Nullable;

/// A change of one instance, for subscribers that maintain a list of instances. A subscriber reads
/// the list from a [RegistryView], and then watches [#range] from the next revision on.
///
/// @param instance the instance after the change; null if it was removed
public record InstanceChange(
        String service, InstanceId id, @Nullable ServiceInstance instance, long revision) {
    /// Returns the range of the instances of one service.
    public static KeyRange range(String service) {
        return INSTANCES.where(service).range();
    }

    /// Returns the range of the instances of all services.
    public static KeyRange range() {
        return INSTANCES.all().range();
    }

    /// Decodes an event from a watch of one of the ranges that [#range] returns.
    public static InstanceChange of(KeyEvent event) {
        var row = INSTANCES.rowOf(event.pair());
        return new InstanceChange(
                row.key().service(), row.key().id(), event.isDelete() ? null : row.value(), row.modRevision());
    }
}
