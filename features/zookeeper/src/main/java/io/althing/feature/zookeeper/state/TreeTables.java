package io.althing.feature.zookeeper.state;

import static io.althing.platform.state.StateInvariant.require;

import io.althing.platform.state.Empty;
import io.althing.platform.state.Retention;
import io.althing.platform.state.Slice;
import io.althing.platform.state.StandInLeases;
import io.althing.platform.state.Table;
import io.althing.platform.state.Timer;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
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

    /// Has one row with the events of the latest change of the tree. Its writer pays for it.
    static final Table<Empty, TreeEvents> LAST_EVENTS = Table.of(6, "last events", Empty.class, TreeEvents.class)
            .retention(Retention.limitedTo(1, "Each change replaces the row.")
                    .harmlessBecause("No row displaces another."));

    /// Has one row with the number that is added to a revision to get its zxid. The row exists only
    /// after a tree has been imported.
    static final Table<Empty, Long> ZXID_OFFSET =
            Table.of(7, "zxid offset", Empty.class, Long.class).retention(Retention.fixedRows(1));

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

    /// Checks that the rows of [ZooKeeperModule] are consistent with each other. Tests use it.
    static final class Invariants {
        private final KeyspaceView keys;
        private final ZnodeTree tree;
        private int dueNodes;
        private int largeNodes;

        Invariants(KeyspaceView keys) {
            this.keys = keys;
            this.tree = new ZnodeTree(keys);
        }

        void check() {
            List.of(ZnodePaths.ROOT, "/zookeeper", ZnodePaths.QUOTA, ZnodePaths.CONFIG)
                    .forEach(this::checkNode);
            NODES.all()
                    .scan(keys)
                    .filter(row -> !ZnodePaths.isReserved(row.key().path()))
                    .forEach(row -> {
                        String path = row.key().path();
                        var parent = tree.node(
                                row.key().parent().isEmpty()
                                        ? ZnodePaths.ROOT
                                        : row.key().parent());
                        require(
                                parent != null && parent.kind() != NodeKind.EPHEMERAL,
                                path + " has a parent that is not ephemeral");
                        boolean isEphemeral = row.value().kind() == NodeKind.EPHEMERAL;
                        require(isEphemeral == (row.lease() != 0), path + " is attached to a lease if it is ephemeral");
                        require(
                                !isEphemeral
                                        || tree.session(row.lease()) != null
                                        || StandInLeases.mayBeLease(row.lease()),
                                "the session of " + path + " exists");
                        checkNode(path);
                    });
            require(
                    SESSIONS.all().scan(keys).allMatch(row -> row.key() == row.lease() && keys.hasLease(row.lease())),
                    "the row of a session is attached to its lease");
            require(
                    CHILD_COUNTS.all().scan(keys).allMatch(row -> tree.node(row.key()) != null),
                    "counts of children belong to a node");
            require(DUE_NODES.all().count(keys) == dueNodes, "only nodes that are due are listed as such");
            require(LARGE_DATA.all().count(keys) == largeNodes, "large data belong to a node");
        }

        private void checkNode(String path) {
            var node = tree.node(path);
            if (node == null) {
                throw new IllegalStateException("does not hold: " + path + " exists");
            }
            var childCounts = tree.childCounts(path, node);
            int children = tree.children(path).size();
            require(childCounts.current() == children, path + " has as many children as it counts: " + children);
            require(
                    Math.max(Math.max(node.czxid(), node.content().mzxid()), childCounts.pzxid()) <= tree.zxid(),
                    "no change of " + path + " is later than the last change of the tree");
            if (node.content().isLarge()) {
                largeNodes++;
                require(tree.data(path, node) != null, path + " has its data");
            }
            long dueMillis = TreeWriter.dueMillis(node, childCounts);
            if (dueMillis != TreeWriter.NEVER) {
                dueNodes++;
                require(DUE_NODES.contains(keys, new DueNode(dueMillis, path)), path + " is listed as due");
            }
        }
    }
}
