package io.althing.spring.config;

import io.althing.client.config.ConfigChange;
import io.althing.client.config.ConfigName;
import io.althing.client.config.ItemChanges;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// The event that is published when an imported file has changed, after the beans have received the
/// new values.
///
/// @param items the values that were added, changed or removed in this file. A file with a higher
///     priority may override them.
/// @param release the revision of the release that the application now uses
public record AlthingConfigChanged(ConfigName name, SortedMap<String, ConfigChange.Item> items, long release)
        implements ItemChanges {
    public AlthingConfigChanged {
        items = Collections.unmodifiableSortedMap(new TreeMap<>(items));
    }

    /// Returns the keys of all items.
    public Set<String> keys() {
        return items.keySet();
    }

    /// Omits the values, which can be secrets.
    @Override
    public String toString() {
        return "AlthingConfigChanged[name=" + name + ", keys=" + keys() + ", release=" + release + "]";
    }
}
