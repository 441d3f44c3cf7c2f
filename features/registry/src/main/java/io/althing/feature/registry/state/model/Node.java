package io.althing.feature.registry.state.model;

import java.util.Collections;
import java.util.SortedMap;

/// A machine, container or external host that runs service instances.
///
/// @param name the unique name of the node; it must not be empty
/// @param id a UUID, or empty
/// @param address an IP address or host name, which also applies to instances that have no address
///     of their own
/// @param taggedAddresses further addresses, keyed by purpose, such as `lan` and `wan`
public record Node(
        String name,
        String id,
        String address,
        SortedMap<String, String> taggedAddresses,
        SortedMap<String, String> labels) {
    public Node {
        taggedAddresses = Copies.of(taggedAddresses);
        labels = Copies.of(labels);
    }

    /// Returns a *shared node*, which stands for no machine. It holds the instances of programs
    /// that have no node of their own, and is removed with its last instance.
    public static Node shared(String name) {
        return new Node(name, "", "0.0.0.0", Collections.emptySortedMap(), Collections.emptySortedMap());
    }
}
