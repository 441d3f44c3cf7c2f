package io.althing.feature.registry.state.model;

import java.util.List;
import java.util.SortedMap;

/// One running copy of a service, as its owner describes it.
///
/// @param address the instance's address; empty to use the address of its node
/// @param port the instance's port; 0 if it has none
/// @param labels metadata, such as [#ZONE] and [#VERSION]
/// @param passingWeight the instance's share of the calls, relative to other instances, while it is
///     [Health#PASSING]; from 0 to 65,535
/// @param warningWeight its share of the calls while it is [Health#WARNING]
/// @param isTagOverrideEnabled whether clients other than the owner can change the tags, like
///     Consul's `EnableTagOverride`
public record Instance(
        InstanceId id,
        String service,
        String address,
        int port,
        List<String> tags,
        SortedMap<String, String> labels,
        SortedMap<String, TaggedAddress> taggedAddresses,
        int passingWeight,
        int warningWeight,
        boolean isTagOverrideEnabled) {
    /// The label that names the zone or data hall, for clients that prefer near instances.
    public static final String ZONE = "zone";

    /// The label that names the version of the program.
    public static final String VERSION = "version";

    public Instance {
        tags = List.copyOf(tags);
        labels = Copies.of(labels);
        taggedAddresses = Copies.of(taggedAddresses);
    }

    /// Returns a copy with another address and port.
    public Instance at(String otherAddress, int otherPort) {
        return new Instance(
                id,
                service,
                otherAddress,
                otherPort,
                tags,
                labels,
                taggedAddresses,
                passingWeight,
                warningWeight,
                isTagOverrideEnabled);
    }

    Instance with(SortedMap<String, String> otherLabels, int passing, int warning) {
        return new Instance(
                id, service, address, port, tags, otherLabels, taggedAddresses, passing, warning, isTagOverrideEnabled);
    }
}
