package io.althing.feature.registry.state;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.Workspace;
import java.util.List;
import java.util.TreeSet;

/// Leases that end with a check or a node.
///
/// The end of a lease may remove instances, whose checks end other leases. A queue takes the place of
/// recursion, which could exhaust the stack.
final class LinkedLeases {
    private static final String NO_CHECK = "";

    private final Workspace keys;
    private final TreeSet<Long> ending = new TreeSet<>();

    LinkedLeases(Workspace keys) {
        this.keys = keys;
    }

    void link(long lease, String node, List<String> checks) {
        put(lease, node, NO_CHECK);
        checks.forEach(check -> put(lease, node, check));
    }

    private void put(long lease, String node, String check) {
        keys.put(RegistryKeys.key(RegistryKeys.LINK, lease, node, check), Bytes.EMPTY, lease);
    }

    void checkEnded(String node, String check) {
        end(RegistryKeys.range(RegistryKeys.LINK, node, check));
    }

    void nodeEnded(String node) {
        end(RegistryKeys.range(RegistryKeys.LINK, node, NO_CHECK));
    }

    private void end(KeyRange links) {
        for (KeyValue link : keys.range(links, Integer.MAX_VALUE)) {
            ending.add(link.lease());
        }
    }

    boolean hasNext() {
        return !ending.isEmpty();
    }

    /// Takes a lease to be ended now; it may have ended already.
    long next() {
        return ending.removeFirst();
    }
}
