package io.althing.protocol.zookeeper.watch;

import io.althing.feature.zookeeper.state.ZnodeTree;
import io.althing.feature.zookeeper.state.ZooKeeperModule;
import io.althing.store.StoreView;

/// A read-only view of the tree at one published revision. Its methods may read from the disk, so
/// the event loop calls them through [io.althing.platform.read.CacheFirstReads]. Thread-safe.
public final class TreeSnapshot {
    private static final long UNKNOWN = -1;

    private final StoreView store;
    private final ZnodeTree tree;
    private final long revision;
    private volatile long zxid = UNKNOWN;

    private TreeSnapshot(StoreView store, ZnodeTree tree, long revision) {
        this.store = store;
        this.tree = tree;
        this.revision = revision;
    }

    static TreeSnapshot of(StoreView store) {
        var keys = store.keys(ZooKeeperModule.NUMBER);
        return new TreeSnapshot(store, new ZnodeTree(keys), keys.revision());
    }

    /// Returns whether this is the latest state of a store. A snapshot from another member can
    /// replace the store without changing the revision.
    @SuppressWarnings("ReferenceEquality") // A replaced store is another object.
    boolean isLatestOf(StoreView current) {
        return store == current && revision == current.revision();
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
