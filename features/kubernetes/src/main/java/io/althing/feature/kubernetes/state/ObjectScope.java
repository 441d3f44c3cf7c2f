package io.althing.feature.kubernetes.state;

import io.althing.platform.state.Slice;
import io.althing.platform.state.Table;
import org.jspecify.annotations.Nullable;

/// The objects of one resource that a list or a watch examines.
///
/// @param namespace null for all
/// @param name null for all; it counts only with a namespace
public record ObjectScope(
        String group,
        String plural,
        @Nullable String namespace,
        @Nullable String name) {
    /// Returns the rows of these objects in a table.
    ///
    /// @param after leaves out the rows up to and with this key
    public <V> Slice<StoredKey, V> in(Table<StoredKey, V> table, @Nullable StoredKey after) {
        Slice<StoredKey, V> all = namespace == null
                ? table.where(group, plural)
                : name == null ? table.where(group, plural, namespace) : table.where(group, plural, namespace, name);
        return after == null ? all : all.after(after);
    }
}
