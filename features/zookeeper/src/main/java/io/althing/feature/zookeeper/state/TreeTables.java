package io.althing.feature.zookeeper.state;

import io.althing.platform.state.Empty;
import io.althing.platform.state.Slice;
import io.althing.platform.state.Table;
import io.althing.platform.state.Timer;
import io.althing.store.data.Bytes;
import java.util.List;

/// The tables of [ZooKeeperModule].
final class TreeTables {
    /// The key of a node. The children of a node are one range, without the nodes below them.
    ///
    /// @param parent the path before the last slash
    record NodeKey(String parent, String name) {
        /// The parent of reserved nodes, which have a row only once they were changed, and of relative paths.
        private static final String OUTSIDE = "outside";

        static NodeKey of(String path) {
            int slash = path.lastIndexOf('/');
            return ZnodePaths.isReserved(path) || !path.startsWith(ZnodePaths.ROOT)
                    ? new NodeKey(OUTSIDE, path)
                    : new NodeKey(path.substring(0, slash), path.substring(slash + 1));
        }

        String path() {
            return parent.equals(OUTSIDE) ? name : parent + "/" + name;
        }
    }

    /// A container or a TTL node that is to be deleted after a time.
    record DueNode(long dueMillis, String path) implements Timer {}

    static final Table<NodeKey, NodeRecord> NODES = Table.of(1, "nodes", NodeKey.class, NodeRecord.class);

    /// By path: see [NodeRecord#INLINE_BYTES_MAX].
    static final Table<String, Bytes> LARGE_DATA = Table.of(2, "large data", String.class, Bytes.class);

    /// By path.
    static final Table<String, ChildCounts> CHILD_COUNTS = Table.of(3, "child counts", String.class, ChildCounts.class);

    static final Table<Long, SessionRecord> SESSIONS = Table.of(4, "sessions", Long.class, SessionRecord.class);
    static final Table<DueNode, Empty> DUE_NODES = Table.ofKeys(5, "due nodes", DueNode.class);

    /// One row, which each change of the tree replaces.
    static final Table<Empty, TreeEvents> LAST_EVENTS = Table.of(6, "last events", Empty.class, TreeEvents.class);

    /// By how much a zxid is greater than its revision. Only an imported tree has this row.
    static final Table<Empty, Long> ZXID_OFFSET = Table.of(7, "zxid offset", Empty.class, Long.class);

    static final List<Table<?, ?>> ALL =
            List.of(NODES, LARGE_DATA, CHILD_COUNTS, SESSIONS, DUE_NODES, LAST_EVENTS, ZXID_OFFSET);

    private TreeTables() {}

    /// Returns the children of a node that are not reserved.
    static Slice<NodeKey, NodeRecord> children(String path) {
        return NODES.where(asParent(path));
    }

    /// Returns all nodes below the children of a node that are not reserved.
    static Slice<NodeKey, NodeRecord> grandchildren(String path) {
        return NODES.startingWith(asParent(path) + "/");
    }

    static String asParent(String path) {
        return path.equals(ZnodePaths.ROOT) ? "" : path;
    }
}
