package io.althing.feature.zookeeper.state;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the tree in one state of the store. Does not check ACLs: see [AclCheck].
public final class ZnodeTree {
    private final KeyspaceView keys;

    public ZnodeTree(KeyspaceView keys) {
        this.keys = keys;
    }

    /// The last change of the tree.
    public long zxid() {
        var last = keys.get(TreeEvents.KEY);
        return last == null ? 0 : TreeEvents.zxid(last.value());
    }

    public @Nullable Znode find(String path) {
        var node = node(path);
        return node == null
                ? null
                : new Znode(node.data(), node.acl(), node.kind(), node.ttlMillis(), node.stat(childCounts(path, node)));
    }

    @Nullable
    NodeRecord node(String path) {
        var pair = keys.get(TreeKeys.node(path));
        if (pair == null) {
            return TreeKeys.isReserved(path) ? NodeRecord.reserved(path) : null;
        }
        return NodeRecord.decode(pair);
    }

    ChildCounts childCounts(String path, NodeRecord node) {
        var pair = keys.get(TreeKeys.childCounts(path));
        return pair == null
                ? new ChildCounts(0, TreeKeys.reservedChildren(path).size(), node.czxid())
                : ChildCounts.decode(pair.value());
    }

    /// Names, not paths, in order. Costs nothing for grandchildren.
    public List<String> children(String path) {
        var range = TreeKeys.children(path);
        var pairs = keys.range(range, Integer.MAX_VALUE);
        var reserved = TreeKeys.reservedChildren(path);
        var names = new ArrayList<String>(pairs.size() + reserved.size());
        for (KeyValue pair : pairs) {
            names.add(TreeKeys.text(pair.key(), range.from().length()));
        }
        if (!reserved.isEmpty()) {
            names.addAll(reserved);
            Collections.sort(names);
        }
        return names;
    }

    /// How many nodes there are below a path.
    public int descendantCount(String path) {
        int reserved = 0;
        for (String child : TreeKeys.reservedChildren(path)) {
            reserved += 1
                    + TreeKeys.reservedChildren(path.equals(TreeKeys.ROOT) ? path + child : path + "/" + child)
                            .size();
        }
        return reserved + keys.count(TreeKeys.children(path)) + keys.count(TreeKeys.grandchildren(path));
    }

    /// Paths of a session's ephemeral nodes, in order.
    public List<String> ephemerals(long session) {
        var paths = new ArrayList<String>();
        for (Bytes key : keys.leaseKeys(session)) {
            if (TreeKeys.isNode(key)) {
                paths.add(TreeKeys.path(key));
            }
        }
        Collections.sort(paths);
        return paths;
    }

    public @Nullable ZooKeeperSession session(long id) {
        var pair = keys.get(TreeKeys.session(id));
        return pair == null ? null : session(pair);
    }

    /// Whether there is a session with this id and password.
    public boolean hasSession(long id, Bytes password) {
        var pair = keys.get(TreeKeys.session(id));
        return pair != null && SessionRecord.decode(pair.value()).password().equals(password);
    }

    public List<ZooKeeperSession> sessions() {
        return keys.range(KeyRange.prefix(TreeKeys.SESSIONS), Integer.MAX_VALUE).stream()
                .map(ZnodeTree::session)
                .toList();
    }

    private static ZooKeeperSession session(KeyValue pair) {
        var record = SessionRecord.decode(pair.value());
        var attachment = new SessionAttachment(pair.lease(), record.attachment());
        return new ZooKeeperSession(attachment, record.timeoutMillis(), record.client());
    }

    /// Container and TTL nodes that are due at this time, at most `limit`.
    public List<String> dueNodes(long timeMillis, int limit) {
        var range = new KeyRange(TreeKeys.due(0, ""), TreeKeys.due(timeMillis, ""));
        return keys.range(range, limit).stream()
                .map(pair -> TreeKeys.duePath(pair.key()))
                .toList();
    }

    KeyspaceView keys() {
        return keys;
    }
}
