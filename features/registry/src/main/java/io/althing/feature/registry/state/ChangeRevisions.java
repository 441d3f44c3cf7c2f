package io.althing.feature.registry.state;

import static io.althing.feature.registry.state.RegistryTables.CHANGES;
import static io.althing.feature.registry.state.RegistryTables.NODE_CHANGES;
import static io.althing.feature.registry.state.RegistryTables.SERVICES;

import io.althing.feature.registry.state.RegistryTables.Subject;
import io.althing.platform.state.Empty;
import io.althing.platform.state.Row;
import io.althing.platform.state.Table;
import io.althing.store.module.Workspace;

/// Records the revision of the latest change of a service, a node or a [Subject]. Each of them has
/// a row without a value, which is written again on every change, so that clients can watch it.
final class ChangeRevisions {
    private final Workspace keys;
    private boolean hasChanges;

    ChangeRevisions(Workspace keys) {
        this.keys = keys;
    }

    void service(String service) {
        changed(SERVICES, service);
    }

    /// Records that a service has gained its first instance or lost its last one.
    ///
    /// A reader that ignores case, such as DNS, treats `web` and `WEB` as one service, but watches
    /// only the names that existed when it read. So that it notices a new `WEB`, this method also
    /// marks `web` as changed. Two names are enough, because at least one of them is not the new one.
    void serviceCameOrWent(String service) {
        changed(Subject.SET_OF_SERVICES);
        new RegistryView(keys).spellingsOfService(service).stream().limit(2).forEach(this::service);
    }

    void node(String node) {
        changed(NODE_CHANGES, node);
    }

    void changed(Subject subject) {
        changed(CHANGES, subject);
    }

    boolean hasChanges() {
        return hasChanges;
    }

    private <K> void changed(Table<K, Empty> table, K key) {
        hasChanges = true;
        Row<K, Empty> row = table.row(keys, key);
        if (row == null || row.modRevision() < keys.nextRevision()) {
            table.add(keys, key);
        }
    }
}
