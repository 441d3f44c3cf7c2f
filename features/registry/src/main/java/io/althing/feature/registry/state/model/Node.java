package io.althing.feature.registry.state.model;

import java.util.SortedMap;

/// A machine, container or external host that runs service instances.
///
/// @param name unique; not empty
/// @param id a UUID, or empty
/// @param address IP address or host name, for instances without one of their own
/// @param taggedAddresses other addresses by purpose, such as `lan` and `wan`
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
}
