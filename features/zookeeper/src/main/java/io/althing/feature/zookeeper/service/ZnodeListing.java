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

/// Builds pages of the lists of znodes and sessions from one state of the tree.
record ZnodeListing(ZnodeTree tree) {
    /// A page ends as soon as its nodes reach this size. That keeps it below the 4 MiB that clients
    /// accept.
    private static final int PAGE_BYTES = 1024 * 1024;

    private static final int EPHEMERALS_MAX = 100;

    /// Returns one page of the children of a node that the caller may read. The token for the next
    /// page is normally the name of the last listed node. If the page ends because too many nodes
    /// were scanned, the token is a slash followed by an encrypted name.
    ///
    /// @param secret the key for encrypting the name, which may belong to a node that the caller
    ///     may not read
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
