package io.althing.feature.zookeeper.service;

import io.althing.api.v1.ListZnodesRequest;
import io.althing.api.v1.ListZnodesResponse;
import io.althing.api.v1.ListZooKeeperSessionsRequest;
import io.althing.api.v1.ListZooKeeperSessionsResponse;
import io.althing.api.v1.Znode;
import io.althing.api.v1.ZooKeeperSession;
import io.althing.feature.zookeeper.state.ZnodeTree;
import io.althing.feature.zookeeper.state.ZooKeeperError;
import io.althing.platform.grpc.PageLimit;
import io.althing.platform.state.PageTokens;
import io.althing.store.data.Bytes;
import java.util.Iterator;
import java.util.List;

/// Builds pages of znodes and sessions from one state.
record ZnodeListing(ZnodeTree tree) {
    /// A page ends after the node with which it reaches this size. Clients accept 4 MiB.
    private static final int PAGE_BYTES = 1024 * 1024;

    private static final int EPHEMERALS_MAX = 100;

    /// The token of a page is the name of its last node, or a slash and a sealed name.
    ///
    /// @param secret seals the name of a node that the caller may not read
    ListZnodesResponse nodes(ListZnodesRequest request, TreeAccess access, Bytes secret) {
        String path = request.getPath();
        var parent = tree.find(path);
        if (parent == null) {
            throw ZnodesService.error(ZooKeeperError.NO_NODE, path);
        }
        access.requireAcl(path, parent);
        String prefix = path.equals("/") ? path : path + "/";
        String token = request.getPage();
        String after = token.startsWith("/")
                ? PageTokens.keyOf(token.substring(1), secret).toString()
                : token;
        var response = ListZnodesResponse.newBuilder().setZxid(tree.zxid());
        int bytes = 0;
        String last = "";
        Iterator<String> names = tree.childrenAfter(path, after).iterator();
        for (int scanned = 1; names.hasNext(); scanned++) {
            String name = names.next();
            var node = access.hasRole(prefix + name) ? tree.find(prefix + name) : null;
            if (node != null && access.isInAcl(node)) {
                if (response.getNodesCount() >= PageLimit.of(request.getLimit()) || bytes >= PAGE_BYTES) {
                    return response.setNextPage(last).build();
                }
                Znode message = access.shown(prefix + name, node, request.getStatOnly());
                response.addNodes(message);
                bytes += message.getSerializedSize();
                last = name;
            }
            if (scanned > PageTokens.SCAN_MAX && names.hasNext()) {
                return response.setNextPage("/" + PageTokens.sealed(Bytes.utf8(name), secret))
                        .build();
            }
        }
        return response.build();
    }

    ListZooKeeperSessionsResponse sessions(ListZooKeeperSessionsRequest request) {
        var page = tree.sessions(request.getPage(), PageLimit.of(request.getLimit()));
        var response = ListZooKeeperSessionsResponse.newBuilder().setNextPage(page.token());
        for (var each : page.sessions()) {
            List<String> ephemerals = tree.ephemerals(each.attachment().session());
            response.addSessions(ZooKeeperSession.newBuilder()
                    .setId(each.attachment().session())
                    .setTimeoutMillis(each.timeoutMillis())
                    .setClient(each.client())
                    .addAllEphemerals(ephemerals.subList(0, Math.min(EPHEMERALS_MAX, ephemerals.size())))
                    .setEphemeralsTotal(ephemerals.size()));
        }
        return response.build();
    }
}
