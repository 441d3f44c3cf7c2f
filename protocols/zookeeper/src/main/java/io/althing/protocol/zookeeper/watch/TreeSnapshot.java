package io.althing.protocol.zookeeper.watch;

import io.althing.feature.zookeeper.state.ZnodeTree;
import io.althing.feature.zookeeper.state.ZooKeeperModule;
import io.althing.store.StoreView;

/// A read-only view of the tree at one published revision. Not thread-safe.
public final class TreeSnapshot {
    private static final long UNKNOWN = -1;

    private final ZnodeTree tree;
    private final long revision;
    private long zxid = UNKNOWN;

    private TreeSnapshot(ZnodeTree tree, long revision) {
        this.tree = tree;
        this.revision = revision;
    }

    static TreeSnapshot of(StoreView store) {
        var keys = store.keys(ZooKeeperModule.NUMBER);
        return new TreeSnapshot(new ZnodeTree(keys), keys.revision());
    }

    public ZnodeTree tree() {
        return tree;
    }

    /// Returns the revision of the store, which also grows with changes outside of the tree.
    long revision() {
        return revision;
    }

    /// Returns the zxid of the last change of the tree.
    public long zxid() {
        if (zxid == UNKNOWN) {
            zxid = tree.zxid();
        }
        return zxid;
    }
}
