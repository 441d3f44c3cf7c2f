package io.althing.feature.config.state;

import io.althing.feature.config.state.model.NamespaceId;
import io.althing.store.data.KeyRange;
import java.util.List;

/// Where clients find a namespace in one state of the store. It is equal for all clients of a zone.
///
/// @param levels the namespace and those that it inherits from, the nearest first
/// @param changes see [ConfigReader#changes]
/// @param revision see [ConfigReader#revision]
public record ConfigLookup(List<NamespaceId> levels, List<KeyRange> changes, long revision) {
    public ConfigLookup {
        levels = List.copyOf(levels);
        changes = List.copyOf(changes);
    }
}
