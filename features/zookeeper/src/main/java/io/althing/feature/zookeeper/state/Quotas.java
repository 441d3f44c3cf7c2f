package io.althing.feature.zookeeper.state;

import io.althing.feature.zookeeper.state.TreeTables.NodeKey;
import io.althing.store.data.Bytes;
import io.althing.store.module.Workspace;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Enforces the quotas of subtrees and tracks their usage. Quotas are stored in the way that
/// `setquota` of ZooKeeper's command line stores them. The quota of `/a` is the data of
/// `/zookeeper/quota/a/zookeeper_limits`, and its usage is the data of
/// `/zookeeper/quota/a/zookeeper_stats`.
///
/// The nearest quota at or above a node applies. Only hard limits reject changes. If no quota was
/// ever set, checking or recording a change costs one read.
final class Quotas {
    private static final String LIMITS = "/zookeeper_limits";
    private static final String STATS = "/zookeeper_stats";

    private final Workspace keys;
    private final ZnodeTree tree;

    private record Usage(long bytes, long nodes) {
        Usage plus(Usage other) {
            return new Usage(bytes + other.bytes, nodes + other.nodes);
        }
    }

    /// The changes of usage, by subtree, that [#addTogether] has collected but not written yet.
    /// Null while that method is not running.
    private @Nullable TreeMap<String, Usage> collected;

    Quotas(Workspace keys, ZnodeTree tree) {
        this.keys = keys;
        this.tree = tree;
    }

    /// Checks that a change stays within the hard limits of the quota that applies to the path.
    ///
    /// @throws TreeWriter.RefusedException if the change would exceed a hard limit
    void check(String path, long addedBytes, long addedNodes) {
        String subtree = subtreeOf(path, addedBytes, addedNodes);
        if (subtree == null) {
            return;
        }
        String limits = text(subtree + LIMITS);
        String stats = text(subtree + STATS);
        TreeWriter.require(
                isWithin(field(limits, "countHardLimit"), field(stats, "count"), addedNodes)
                        && isWithin(field(limits, "byteHardLimit"), field(stats, "bytes"), addedBytes),
                ZooKeeperError.QUOTA_EXCEEDED);
    }

    private static boolean isWithin(long limit, long current, long added) {
        return limit < 0 || added == 0 || current + added <= limit;
    }

    /// Adds a completed change to the usage of the quota that applies to the path.
    void add(String path, long addedBytes, long addedNodes) {
        if (addedNodes > 0 && path.startsWith(ZnodePaths.QUOTA + "/") && path.endsWith(STATS)) {
            measure(path);
        }
        String subtree = subtreeOf(path, addedBytes, addedNodes);
        if (subtree != null && collected != null) {
            collected.merge(subtree, new Usage(addedBytes, addedNodes), Usage::plus);
        } else if (subtree != null) {
            record(subtree, new Usage(addedBytes, addedNodes));
        }
    }

    /// Runs `changes`, and then writes the usage of each affected subtree once. The changes must
    /// not check quotas, because the stored usage is out of date while they run.
    void addTogether(Runnable changes) {
        var bySubtree = new TreeMap<String, Usage>();
        collected = bySubtree;
        changes.run();
        collected = null;
        bySubtree.forEach(this::record);
    }

    private void record(String subtree, Usage added) {
        String stats = text(subtree + STATS);
        write(subtree + STATS, field(stats, "count") + added.nodes, field(stats, "bytes") + added.bytes);
    }

    /// Computes and stores the current usage of a subtree. This is done when its quota is created.
    private void measure(String statsPath) {
        String root = statsPath.substring(ZnodePaths.QUOTA.length(), statsPath.length() - STATS.length());
        var node = root.isEmpty() ? null : tree.node(root);
        long count = node == null ? 0 : 1;
        long bytes = node == null ? 0 : node.dataLength();
        for (var slice : List.of(TreeTables.children(root), TreeTables.grandchildren(root))) {
            count += slice.count(keys);
            bytes += slice.scan(keys).mapToLong(row -> row.value().dataLength()).sum();
        }
        write(statsPath, count, bytes);
    }

    /// Writes the usage into the data of a `zookeeper_stats` node. The node's version and zxid stay
    /// the same, because no client made this change.
    private void write(String path, long count, long bytes) {
        var node = tree.node(path);
        // Skip an ephemeral node whose session is ending: it is about to be deleted.
        if (node != null && (node.owner() == 0 || keys.hasLease(node.owner()))) {
            var data = Bytes.utf8("count=" + count + ",bytes=" + bytes);
            var old = node.content();
            var changed = node.withContent(NodeRecord.Content.of(old.mzxid(), old.mtimeMillis(), old.version(), data));
            TreeTables.NODES.put(keys, NodeKey.of(path), changed, node.owner());
            TreeTables.LARGE_DATA.delete(keys, path);
        }
    }

    /// Returns the node below `/zookeeper/quota` that holds the quota for a path, such as
    /// `/zookeeper/quota/a`. Returns null if no quota applies, or if the change affects neither the
    /// size nor the number of nodes.
    private @Nullable String subtreeOf(String path, long addedBytes, long addedNodes) {
        boolean isSameSize = addedBytes == 0 && addedNodes == 0;
        if (isSameSize || !TreeTables.CHILD_COUNTS.contains(keys, ZnodePaths.QUOTA)) {
            return null;
        }
        // Search from the root down, so that a deep path without a quota costs no more than a short one.
        String nearest = null;
        for (int end = 0; end < path.length(); ) {
            int slash = path.indexOf('/', end + 1);
            end = slash < 0 ? path.length() : slash;
            String subtree = ZnodePaths.QUOTA + path.substring(0, end);
            if (!TreeTables.NODES.contains(keys, NodeKey.of(subtree))) {
                break;
            }
            if (TreeTables.NODES.contains(keys, NodeKey.of(subtree + LIMITS))) {
                nearest = subtree;
            }
        }
        return nearest;
    }

    private String text(String path) {
        var node = tree.node(path);
        var data = node == null ? null : tree.data(path, node);
        keys.budget().step(data == null ? 0 : data.length());
        return data == null ? "" : data.toString();
    }

    /// Returns the value of the named field in a text such as
    /// `count=5,bytes=100=;countHardLimit=10`, or -1 if the field is missing.
    private static long field(String text, String name) {
        for (String field : text.split("[,;]", -1)) {
            String[] parts = field.split("=", -1);
            if (parts[0].equals(name) && parts.length > 1 && parts[1].matches("-?[0-9]{1,18}")) {
                return Long.parseLong(parts[1]);
            }
        }
        return -1;
    }
}
