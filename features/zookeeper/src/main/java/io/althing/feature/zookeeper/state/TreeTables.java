package io.althing.feature.zookeeper.state;

import io.althing.platform.state.Empty;
import io.althing.platform.state.Retention;
import io.althing.platform.state.Slice;
import io.althing.platform.state.Table;
import io.althing.platform.state.Timer;
import io.althing.store.data.Bytes;
import java.util.List;

/// The tables of [ZooKeeperModule].
final class TreeTables {
    /// The key of a node's row. With this key, the direct children of a node form one range that
    /// contains no deeper nodes.
    ///
    /// @param parent the part of the path before the last slash
    record NodeKey(String parent, String name) {
        /// The artificial parent in the keys of reserved nodes and of relative paths. A reserved
        /// node has a row only after it has been changed.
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

    /// Schedules the deletion of a container or TTL node for the time `dueMillis`.
    record DueNode(long dueMillis, String path) implements Timer {}

    static final Table<NodeKey, NodeRecord> NODES = Table.of(1, "nodes", NodeKey.class, NodeRecord.class)
            .retention(Retention.ownedByUsers(
                    "A user deletes the node, its session ends, or it is an unused container or TTL node."));

    /// The data of nodes that is larger than [NodeRecord#INLINE_BYTES_MAX], keyed by path.
    static final Table<String, Bytes> LARGE_DATA = Table.of(2, "large data", String.class, Bytes.class)
            .retention(Retention.ownedByUsers(
                    "A user deletes the node, its session ends, or it is an unused container or TTL node."));

    /// The counters of each node's children, keyed by the node's path.
    static final Table<String, ChildCounts> CHILD_COUNTS = Table.of(3, "child counts", String.class, ChildCounts.class)
            .retention(Retention.ownedByUsers(
                    "A user deletes the node, its session ends, or it is an unused container or TTL node."));

    static final Table<Long, SessionRecord> SESSIONS = Table.of(4, "sessions", Long.class, SessionRecord.class)
            .retention(Retention.automatic("The session ends."));
    static final Table<DueNode, Empty> DUE_NODES = Table.ofKeys(5, "due nodes", DueNode.class)
            .retention(Retention.ownedByUsers(
                    "A user deletes the node, its session ends, or it is an unused container or TTL node."));

    /// Has one row with the events of the latest change of the tree. Each change replaces the row.
    static final Table<Empty, TreeEvents> LAST_EVENTS = Table.of(6, "last events", Empty.class, TreeEvents.class)
            .retention(Retention.limitedTo(1, "Each change replaces the row."));

    /// Has one row with the number that is added to a revision to get its zxid. The row exists only
    /// after a tree has been imported.
    static final Table<Empty, Long> ZXID_OFFSET = Table.of(7, "zxid offset", Empty.class, Long.class)
            .retention(Retention.limitedTo(1, "Each change replaces the row."));

    static final List<Table<?, ?>> ALL =
            List.of(NODES, LARGE_DATA, CHILD_COUNTS, SESSIONS, DUE_NODES, LAST_EVENTS, ZXID_OFFSET);

    private TreeTables() {}

    /// Returns the rows of a node's direct children, except for reserved nodes.
    static Slice<NodeKey, NodeRecord> children(String path) {
        return NODES.where(asParent(path));
    }

    /// Returns the rows of all nodes that are two or more levels below a node, except for reserved
    /// nodes.
    static Slice<NodeKey, NodeRecord> grandchildren(String path) {
        return NODES.startingWith(asParent(path) + "/");
    }

    static String asParent(String path) {
        return path.equals(ZnodePaths.ROOT) ? "" : path;
    }
}
