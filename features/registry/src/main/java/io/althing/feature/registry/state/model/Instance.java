package io.althing.feature.registry.state.model;

import java.util.List;
import java.util.SortedMap;

/// One running copy of a service, as its owner describes it.
///
/// @param address empty for that of the node
/// @param port 0 for none
/// @param labels [#ZONE], [#VERSION] and others
/// @param passingWeight its share of the calls, compared with other instances, while it is
///     [Health#PASSING]; from 0 to 65,535
/// @param warningWeight the same while it is [Health#WARNING]
/// @param isTagOverrideEnabled whether tags can be changed by others than the owner, as Consul has it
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
}
