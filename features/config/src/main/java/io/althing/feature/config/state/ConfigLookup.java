package io.althing.feature.config.state;

import io.althing.feature.config.state.model.NamespaceId;
import io.althing.store.data.KeyRange;
import java.util.List;

/// The part of reading a namespace that is the same for all clients of a zone, computed from one
/// state of the store.
///
/// @param levels the namespace followed by the namespaces that it inherits from, the nearest first
/// @param changes the ranges to watch for changes: see [ConfigReader#changes]
/// @param revision the revision of the latest relevant change: see [ConfigReader#revision]
public record ConfigLookup(List<NamespaceId> levels, List<KeyRange> changes, long revision) {
    public ConfigLookup {
        levels = List.copyOf(levels);
        changes = List.copyOf(changes);
    }
}
