package io.althing.store.module;

import io.althing.store.data.KeyRange;
import java.util.List;
import java.util.function.Function;

/// Caches the ranges of etcd's keys that are read-only because a live migration is copying them;
/// see [WriteGuard]. Watches on these keys are cancelled, so every delivery to a watcher checks the
/// ranges. They are therefore read only once for each revision. Thread-safe.
public final class ReadOnlyKeys {
    private record Known(long revision, List<KeyRange> ranges) {}

    private final int clients;
    private volatile Known known = new Known(-1, List.of());

    /// @param clients the number of the keyspace of clients
    public ReadOnlyKeys(int clients) {
        this.clients = clients;
    }

    /// Reads the published keyspace of a module.
    public interface Reader {
        List<KeyRange> read(int module, Function<KeyspaceView, List<KeyRange>> query);
    }

    /// Returns the read-only keys of a store that has published `revision`.
    public List<KeyRange> at(long revision, StateMachineModules modules, Reader store) {
        Known last = known;
        if (last.revision != revision) {
            for (StateMachineModule module : modules.all()) {
                if (module instanceof WriteGuard guard) {
                    last = new Known(revision, store.read(module.number(), keys -> guard.readOnlyNames(clients, keys)));
                    known = last;
                }
            }
        }
        return last.ranges;
    }
}
