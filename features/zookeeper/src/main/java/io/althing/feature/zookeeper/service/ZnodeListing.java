package io.althing.feature.zookeeper.service;

import io.althing.api.v1.ListZnodesRequest;
import io.althing.api.v1.ListZnodesResponse;
import io.althing.api.v1.ListZooKeeperSessionsRequest;
import io.althing.api.v1.ListZooKeeperSessionsResponse;
import io.althing.api.v1.Znode;
import io.althing.api.v1.ZooKeeperSession;
import io.althing.feature.zookeeper.state.AclCheck;
import io.althing.feature.zookeeper.state.ZnodeTree;
import io.althing.feature.zookeeper.state.ZooKeeperError;
import io.althing.feature.zookeeper.state.ZooKeeperModule;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.platform.grpc.PageLimit;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/// Builds pages of znodes and sessions from one state.
final class ZnodeListing {
    /// A page ends after the node with which it reaches this size. Clients accept 4 MiB.
    private static final int PAGE_BYTES = 1024 * 1024;

    private static final int EPHEMERALS_MAX = 100;

    private final StoreView store;
    private final Caller caller;
    private final ZnodeTree tree;

    ZnodeListing(StoreView store, Caller caller) {
        this.store = store;
        this.caller = caller;
        this.tree = new ZnodeTree(store.keys(ZooKeeperModule.NUMBER));
    }

    ListZnodesResponse nodes(ListZnodesRequest request) {
        GrpcErrors.throwIfFailed(store.authorizer().checkAuthenticated(caller));
        String path = request.getPath();
        if (tree.find(path) == null) {
            throw ZnodesService.error(ZooKeeperError.NO_NODE, path);
        }
        List<String> names = tree.children(path);
        String prefix = path.equals("/") ? path : path + "/";
        var response = ListZnodesResponse.newBuilder().setZxid(tree.zxid());
        int limit = PageLimit.of(request.getLimit());
        int bytes = 0;
        for (int i = after(names, request.getPage()); i < names.size(); i++) {
            var node = tree.find(prefix + names.get(i));
            boolean isVisible = AclCheck.checkRoleToRead(store.authorizer(), caller, prefix + names.get(i)) == null;
            if (node != null && isVisible) {
                Znode message = ZnodeMessages.node(prefix + names.get(i), node, request.getStatOnly());
                response.addNodes(message);
                bytes += message.getSerializedSize();
            }
            boolean isFull = response.getNodesCount() >= limit || bytes >= PAGE_BYTES;
            if (isFull && i + 1 < names.size()) {
                return response.setNextPage(names.get(i)).build();
            }
        }
        return response.build();
    }

    /// Returns the position after a name, which may have been deleted meanwhile.
    private static int after(List<String> names, String last) {
        if (last.isEmpty()) {
            return 0;
        }
        int found = Collections.binarySearch(names, last);
        return found < 0 ? -found - 1 : found + 1;
    }

    ListZooKeeperSessionsResponse sessions(ListZooKeeperSessionsRequest request) {
        long after = request.getPage().isEmpty() ? 0 : page(request.getPage());
        int limit = PageLimit.of(request.getLimit());
        var sessions = tree.sessions().stream()
                .filter(each -> Long.compareUnsigned(each.attachment().session(), after) > 0)
                .sorted(Comparator.comparing(each -> each.attachment().session(), Long::compareUnsigned))
                .limit(limit + 1L)
                .toList();
        var response = ListZooKeeperSessionsResponse.newBuilder();
        for (var each : sessions.subList(0, Math.min(limit, sessions.size()))) {
            List<String> ephemerals = tree.ephemerals(each.attachment().session());
            response.addSessions(ZooKeeperSession.newBuilder()
                    .setId(each.attachment().session())
                    .setTimeoutMillis(each.timeoutMillis())
                    .setClient(each.client())
                    .addAllEphemerals(ephemerals.subList(0, Math.min(EPHEMERALS_MAX, ephemerals.size())))
                    .setEphemeralsTotal(ephemerals.size()));
        }
        if (sessions.size() > limit) {
            long last = sessions.get(limit - 1).attachment().session();
            response.setNextPage(Long.toHexString(last));
        }
        return response.build();
    }

    private static long page(String token) {
        try {
            return Long.parseUnsignedLong(token, 16);
        } catch (NumberFormatException _) {
            throw ZnodeMessages.invalid(
                    "unknown page: begin with an empty one, then send `next_page` of the last response");
        }
    }
}
