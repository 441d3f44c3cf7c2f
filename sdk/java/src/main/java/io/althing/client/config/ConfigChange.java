package io.althing.client.config;

import java.util.Collections;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// A change of a configuration.
///
/// @param before null for the first value
/// @param items the difference of the files' [items][ConfigFile#items()], by key. Empty if the
///     files are neither properties nor YAML nor JSON
/// @param release the release that clients have now
/// @param <T> type of the value
public record ConfigChange<T>(@Nullable T before, T now, SortedMap<String, Item> items, long release)
        implements ItemChanges {
    public ConfigChange {
        items = Collections.unmodifiableSortedMap(items);
    }

    /// The values of one item.
    ///
    /// @param before null if the item was added
    /// @param now null if it was removed
    public record Item(@Nullable String before, @Nullable String now) {}
}
