package io.althing.feature.zookeeper.state;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.KeyspaceView;
import java.util.List;
import java.util.TreeSet;

/// What must hold between the keys of the module. For tests.
final class TreeInvariants {
    private static final KeyRange ALL = new KeyRange(Bytes.EMPTY, null);

    private final KeyspaceView keys;
    private final ZnodeTree tree;
    private final long zxid;
    private final TreeSet<Bytes> expected = new TreeSet<>();

    TreeInvariants(KeyspaceView keys) {
        this.keys = keys;
        this.tree = new ZnodeTree(keys);
        this.zxid = tree.zxid();
    }

    void check() {
        for (String path : List.of(TreeKeys.ROOT, "/zookeeper", TreeKeys.QUOTA, TreeKeys.CONFIG)) {
            checkNode(path);
        }
        for (KeyValue pair : keys.range(TreeKeys.nodes(), Integer.MAX_VALUE)) {
            checkParent(pair);
            checkNode(TreeKeys.path(pair.key()));
        }
        for (KeyValue pair : keys.range(KeyRange.prefix(TreeKeys.SESSIONS), Integer.MAX_VALUE)) {
            require(pair.key().equals(TreeKeys.session(pair.lease())), "a session's record is attached to its lease");
            expected.add(pair.key());
        }
        expected.add(TreeEvents.KEY);
        for (KeyValue pair : keys.range(ALL, Integer.MAX_VALUE)) {
            require(expected.contains(pair.key()), "key " + pair.key() + " belongs to a node or a session");
            require(pair.lease() == 0 || keys.hasLease(pair.lease()), "the lease of key " + pair.key() + " exists");
        }
    }

    private void checkParent(KeyValue pair) {
        String path = TreeKeys.path(pair.key());
        int slash = path.lastIndexOf('/');
        var parent = tree.node(slash == 0 ? TreeKeys.ROOT : path.substring(0, slash));
        require(parent != null && parent.kind() != NodeKind.EPHEMERAL, path + " has a parent that is not ephemeral");
        boolean isEphemeral = NodeRecord.decode(pair).kind() == NodeKind.EPHEMERAL;
        require(isEphemeral == (pair.lease() != 0), path + " is attached to a lease if it is ephemeral");
        require(!isEphemeral || tree.session(pair.lease()) != null, "the session of " + path + " exists");
    }

    private void checkNode(String path) {
        var node = tree.node(path);
        if (node == null) {
            throw new IllegalStateException("does not hold: " + path + " exists");
        }
        var childCounts = tree.childCounts(path, node);
        int children = keys.count(TreeKeys.children(path))
                + TreeKeys.reservedChildren(path).size();
        require(childCounts.current() == children, path + " has as many children as it counts: " + children);
        require(
                Math.max(Math.max(node.czxid(), node.mzxid()), childCounts.pzxid()) <= zxid,
                "no change of " + path + " is later than the last change of the tree");
        expected.add(TreeKeys.node(path));
        expected.add(TreeKeys.childCounts(path));
        long dueMillis = TreeWriter.dueMillis(node, childCounts);
        if (dueMillis != TreeWriter.NEVER) {
            var key = TreeKeys.due(dueMillis, path);
            require(keys.get(key) != null, path + " is in the index of due nodes");
            expected.add(key);
        }
    }

    private static void require(boolean holds, String invariant) {
        if (!holds) {
            throw new IllegalStateException("does not hold: " + invariant);
        }
    }
}
