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
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/// Builds pages of znodes and sessions from one state.
record ZnodeListing(ZnodeTree tree) {
    /// A page ends after the node with which it reaches this size. Clients accept 4 MiB.
    private static final int PAGE_BYTES = 1024 * 1024;

    private static final int EPHEMERALS_MAX = 100;

    /// The token of a page is the name of its last node, so it names nothing that the caller may not read.
    ///
    /// @param mayRead judges a path
    ListZnodesResponse nodes(ListZnodesRequest request, Predicate<String> mayRead) {
        String path = request.getPath();
        if (tree.find(path) == null) {
            throw ZnodesService.error(ZooKeeperError.NO_NODE, path);
        }
        String prefix = path.equals("/") ? path : path + "/";
        var response = ListZnodesResponse.newBuilder().setZxid(tree.zxid());
        int bytes = 0;
        Iterator<String> names = tree.childrenAfter(path, request.getPage())
                .filter(name -> mayRead.test(prefix + name))
                .iterator();
        while (names.hasNext()) {
            String name = names.next();
            var node = Objects.requireNonNull(tree.find(prefix + name));
            Znode message = ZnodeMessages.node(prefix + name, node, request.getStatOnly());
            response.addNodes(message);
            bytes += message.getSerializedSize();
            if (response.getNodesCount() >= PageLimit.of(request.getLimit()) || bytes >= PAGE_BYTES) {
                return response.setNextPage(names.hasNext() ? name : "").build();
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
