package io.althing.feature.registry.state;

import io.althing.feature.registry.state.RegistryKeys.SpellingIndex;
import io.althing.store.data.Bytes;
import io.althing.store.module.Workspace;

/// Keys without a value, whose revision is that of the last change of something.
final class ChangeRevisions {
    private final Workspace keys;

    ChangeRevisions(Workspace keys) {
        this.keys = keys;
    }

    void service(String service) {
        changed(RegistryKeys.key(RegistryKeys.SERVICE, service));
    }

    /// A service has got its first instance or lost its last. Readers that ignore the case of names
    /// follow the spellings that they know, so one of these must change, too.
    void serviceCameOrWent(String service) {
        services();
        SpellingIndex.find(keys, RegistryKeys.SERVICE, service).stream()
                .limit(2)
                .forEach(this::service);
    }

    void node(String node) {
        changed(RegistryKeys.key(RegistryKeys.NODE_CHANGE, node));
    }

    void nodes() {
        changed(RegistryKeys.NODES_CHANGE);
    }

    void services() {
        changed(RegistryKeys.SERVICES_CHANGE);
    }

    void checks() {
        changed(RegistryKeys.CHECKS_CHANGE);
    }

    void activeChecks() {
        changed(RegistryKeys.ACTIVE_CHECKS_CHANGE);
    }

    private void changed(Bytes key) {
        var pair = keys.get(key);
        if (pair == null || pair.modRevision() < keys.nextRevision()) {
            keys.put(key, Bytes.EMPTY);
        }
    }
}
