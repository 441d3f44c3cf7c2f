package io.althing.feature.registry.state;

import static io.althing.feature.registry.state.RegistryTables.LINKS;

import io.althing.feature.registry.state.RegistryTables.Link;
import io.althing.platform.state.Empty;
import io.althing.store.module.Workspace;
import java.util.List;
import java.util.TreeSet;

/// Tracks leases that must end when a check becomes critical or is removed, or when a node is
/// removed. Consul's sessions use this.
///
/// The end of a lease may remove instances, whose checks in turn end other leases. The leases to
/// end are therefore queued, because recursion could overflow the stack.
final class LinkedLeases {
    private static final String NO_CHECK = "";

    private final Workspace keys;
    private final TreeSet<Long> ending = new TreeSet<>();

    LinkedLeases(Workspace keys) {
        this.keys = keys;
    }

    void link(long lease, String node, List<String> checks) {
        LINKS.put(keys, new Link(node, NO_CHECK, lease), Empty.VALUE, lease);
        checks.forEach(check -> LINKS.put(keys, new Link(node, check, lease), Empty.VALUE, lease));
    }

    void checkEnded(String node, String check) {
        LINKS.where(node, check).keys(keys, RegistryTables.ALL).forEach(link -> ending.add(link.lease()));
    }

    void nodeEnded(String node) {
        checkEnded(node, NO_CHECK);
    }

    boolean hasNext() {
        return !ending.isEmpty();
    }

    /// Removes and returns the next lease to end. That lease may have ended already.
    long next() {
        return ending.removeFirst();
    }
}
