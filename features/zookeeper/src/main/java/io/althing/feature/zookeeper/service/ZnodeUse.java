package io.althing.feature.zookeeper.service;

import io.althing.api.v1.GetZnodeRequest;
import io.althing.api.v1.ListZnodesRequest;
import io.althing.api.v1.WriteZnodesRequest;
import io.althing.api.v1.ZnodeOperation;
import io.althing.feature.zookeeper.state.ZnodeTree;
import io.althing.feature.zookeeper.state.ZooKeeperModule;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.activity.view.FeatureUse;
import io.althing.platform.activity.view.NameRule;
import io.althing.platform.activity.view.SpaceSource;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.search.NameSource;
import io.althing.platform.search.NameSource.Scope;
import io.althing.store.data.Bytes;
import java.util.List;

/// Describes znodes for the views of who uses what.
public final class ZnodeUse implements FeatureUse {
    @Override
    public List<NameRule> rules() {
        return List.of(new NameRule(
                NameKind.ZNODE,
                (scope, path) -> mayRead(scope, NameSource.text(path)),
                (scope, path) -> mayRead(scope, NameSource.text(path))
                        && scope.may(ReadPermission.toWrite(path)
                                .or(ReadPermission.toWrite(Bytes.utf8(NameSource.text(path) + "/"))))));
    }

    /// As when listing children, the caller needs a role that covers the path, and the ACL of the
    /// parent must allow reading. If the parent does not exist, the nearest ancestor counts.
    private static boolean mayRead(Scope scope, String path) {
        var access = TreeAccess.of(scope.store(), scope.caller());
        if (!path.startsWith("/") || !access.hasRole(path)) {
            return false;
        }
        var tree = new ZnodeTree(scope.keys(ZooKeeperModule.NUMBER));
        String ancestor = path;
        do {
            ancestor = ancestor.substring(0, Math.max(1, ancestor.lastIndexOf('/')));
            var acl = tree.acl(ancestor);
            if (acl != null) {
                return access.isInAcl(acl);
            }
        } while (ancestor.length() > 1);
        return false;
    }

    @Override
    public List<SpaceSource> spaces() {
        List<SpaceSource.Part> parts = List.of(
                new SpaceSource.Part(
                        prefix -> ZnodeTree.rangesOfNodes(NameSource.text(prefix)),
                        row -> Bytes.utf8(ZnodeTree.pathOfRow(row))),
                new SpaceSource.Part(
                        prefix -> ZnodeTree.rangesOfLargeData(NameSource.text(prefix)),
                        row -> Bytes.utf8(ZnodeTree.pathOfRow(row))));
        return List.of(new SpaceSource(NameKind.ZNODE, ZooKeeperModule.NUMBER, '/', parts, team -> "/" + team + "/"));
    }

    @Override
    public void describe(String method, Object request, RequestActivity activity) {
        switch (request) {
            case GetZnodeRequest get -> activity.read(NameKind.ZNODE, get.getPath());
            case ListZnodesRequest list -> activity.read(NameKind.ZNODE, list.getPath());
            case WriteZnodesRequest write ->
                write.getOperationsList().forEach(each -> activity.write(NameKind.ZNODE, pathOf(each)));
            default -> {}
        }
    }

    private static String pathOf(ZnodeOperation operation) {
        return switch (operation.getOperationCase()) {
            case CREATE -> operation.getCreate().getPath();
            case SET -> operation.getSet().getPath();
            case DELETE, OPERATION_NOT_SET -> operation.getDelete().getPath();
        };
    }
}
