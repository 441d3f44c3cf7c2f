package io.althing.feature.registry.state.model;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// Creates immutable copies of sorted maps. The maps are sorted because their order is part of the
/// replicated state.
final class Copies {
    private Copies() {}

    static <V> SortedMap<String, V> of(SortedMap<String, V> map) {
        return map.isEmpty() ? Collections.emptySortedMap() : Collections.unmodifiableSortedMap(new TreeMap<>(map));
    }
}
