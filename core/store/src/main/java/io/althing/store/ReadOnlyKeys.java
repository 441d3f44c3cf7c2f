package io.althing.store;

import io.althing.store.data.KeyRange;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.StateMachineModules;
import io.althing.store.module.WriteGuard;
import java.util.List;

/// Caches the keys of clients that the [WriteGuard] has made read-only. Every delivery to a watcher
/// needs them, so they are read only once for each revision. Thread-safe.
final class ReadOnlyKeys {
    private record Known(long revision, List<KeyRange> ranges) {}

    private volatile Known known = new Known(-1, List.of());

    List<KeyRange> at(StoreView store, StateMachineModules modules) {
        long revision = store.revision();
        Known last = known;
        if (last.revision != revision) {
            for (StateMachineModule module : modules.all()) {
                if (module instanceof WriteGuard guard) {
                    last = new Known(
                            revision,
                            store.read(module.number(), keys -> guard.readOnlyNames(KeyspaceId.CLIENTS, keys)));
                    known = last;
                }
            }
        }
        return last.ranges;
    }
}
