package io.althing.feature.zookeeper.state;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.List;

/// Finds the stored rows of the nodes whose paths begin with a prefix.
public final class ZnodeRows {
    private ZnodeRows() {}

    /// Returns disjoint ranges that include the rows of these nodes.
    public static List<KeyRange> ofNodes(String prefix) {
        int slash = prefix.lastIndexOf('/');
        if (slash < 0) {
            return prefix.isEmpty() ? List.of(TreeTables.NODES.all().range()) : List.of();
        }
        // A row's key is its parent and its name, so the deeper nodes are not next to the nearest ones.
        return List.of(
                TreeTables.NODES
                        .startingWith(prefix.substring(0, slash), prefix.substring(slash + 1))
                        .range(),
                TreeTables.NODES.startingWith(prefix).range());
    }

    /// Returns the rows with the data that is too large for the rows of the nodes themselves.
    public static List<KeyRange> ofLargeData(String prefix) {
        return List.of(TreeTables.LARGE_DATA.startingWith(prefix).range());
    }

    /// Returns the path of the node to which one of these rows belongs.
    public static String pathOf(Bytes row) {
        return TreeTables.NODES.has(row) ? TreeTables.NODES.keyOf(row).path() : TreeTables.LARGE_DATA.keyOf(row);
    }
}
