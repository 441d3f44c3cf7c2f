package io.althing.feature.zookeeper.service;

import io.althing.feature.zookeeper.state.ZnodeTree;
import io.althing.feature.zookeeper.state.ZooKeeperModule;
import io.althing.platform.search.NameSource;
import io.althing.store.data.Bytes;

/// Provides the paths of znodes to the search for names.
public final class ZnodeSearch {
    public static final NameSource SOURCE = new NameSource(
            "znode",
            (scope, prefix) -> tree(scope).paths(prefix).map(Bytes::utf8),
            (scope, path) -> isVisible(scope, NameSource.text(path)),
            (scope, team) -> tree(scope).pathsBelow("/" + team).map(Bytes::utf8));

    private ZnodeSearch() {}

    private static ZnodeTree tree(NameSource.Scope scope) {
        return new ZnodeTree(scope.keys(ZooKeeperModule.NUMBER));
    }

    /// Returns whether the caller may see the path. As when listing children, the caller needs a
    /// role that covers the path, and the ACLs of both the node and its parent must allow reading.
    private static boolean isVisible(NameSource.Scope scope, String path) {
        var access = TreeAccess.of(scope.store(), scope.caller());
        if (!access.hasRole(path)) {
            return false;
        }
        ZnodeTree tree = tree(scope);
        var node = tree.acl(path);
        var parent = tree.acl(path.substring(0, Math.max(1, path.lastIndexOf('/'))));
        return node != null && parent != null && access.isInAcl(node) && access.isInAcl(parent);
    }
}
