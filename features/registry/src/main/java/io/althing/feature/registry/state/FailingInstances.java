package io.althing.feature.registry.state;

import io.althing.store.module.KeyspaceView;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Counts the instances that have a failing check of their own, without loading them.
public final class FailingInstances {
    private FailingInstances() {}

    /// Returns the number of such instances for each wanted service that has any.
    ///
    /// @param instancesMax the maximum number of instances to count in all wanted services together
    public static SortedMap<String, Integer> byService(
            KeyspaceView keys, Predicate<String> isWanted, int instancesMax) {
        var counts = new TreeMap<String, Integer>();
        RegistryTables.FAILING_CHECKS
                .all()
                .scan(keys)
                .map(row -> row.key().instance())
                .distinct()
                .map(id -> RegistryTables.ownerOf(RegistryTables.INSTANCE_NAMES, id.node(), id.name(), keys))
                .filter(service -> service != null && isWanted.test(service))
                .limit(instancesMax)
                .forEach(service -> counts.merge(service, 1, Integer::sum));
        return counts;
    }
}
