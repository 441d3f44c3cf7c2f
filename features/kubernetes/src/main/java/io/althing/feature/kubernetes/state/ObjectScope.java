package io.althing.feature.kubernetes.state;

import io.althing.platform.state.Slice;
import io.althing.platform.state.Table;
import org.jspecify.annotations.Nullable;

/// The range of objects of one resource that a list or a watch examines.
///
/// @param namespace the namespace; null for all namespaces
/// @param name the name; null for all names. It is used only together with a namespace
public record ObjectScope(
        String group,
        String plural,
        @Nullable String namespace,
        @Nullable String name) {
    /// Returns the rows of this range in a table.
    ///
    /// @param after if not null, only rows after this key are returned
    public <V> Slice<StoredKey, V> in(Table<StoredKey, V> table, @Nullable StoredKey after) {
        Slice<StoredKey, V> all = namespace == null
                ? table.where(group, plural)
                : name == null ? table.where(group, plural, namespace) : table.where(group, plural, namespace, name);
        return after == null ? all : all.after(after);
    }
}
