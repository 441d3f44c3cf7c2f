package io.althing.client.config;

import java.util.Collections;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// A change of a configuration, as listeners receive it.
///
/// @param before the previous value; null in a listener's first call
/// @param items the [items][ConfigFile#items()] that differ, by key. Empty unless the files are
///     properties, YAML or JSON.
/// @param release the revision of the release that is now in use
/// @param <T> the type of the parsed value
public record ConfigChange<T>(@Nullable T before, T now, SortedMap<String, Item> items, long release)
        implements ItemChanges {
    public ConfigChange {
        items = Collections.unmodifiableSortedMap(items);
    }

    /// The old and the new value of one item.
    ///
    /// @param before the old value; null if the item was added
    /// @param now the new value; null if the item was removed
    public record Item(@Nullable String before, @Nullable String now) {}
}
