package io.althing.protocol.zookeeper.connection;

import io.althing.feature.zookeeper.state.AclCheck;
import io.althing.feature.zookeeper.state.AclEntry;
import io.althing.feature.zookeeper.state.Identity;
import io.althing.feature.zookeeper.state.Znode;
import io.althing.feature.zookeeper.state.ZooKeeperError;
import io.althing.protocol.zookeeper.watch.TreeSnapshot;
import io.althing.protocol.zookeeper.watch.WatchMode;
import io.althing.protocol.zookeeper.wire.ErrorCode;
import io.althing.protocol.zookeeper.wire.OpCode;
import io.althing.protocol.zookeeper.wire.Records;
import io.althing.protocol.zookeeper.wire.Request;
import io.althing.protocol.zookeeper.wire.Request.Operation;
import io.althing.protocol.zookeeper.wire.Response;
import io.althing.protocol.zookeeper.wire.Response.Part;
import io.althing.store.data.Limit;
import java.util.ArrayList;
import java.util.List;
import org.apache.jute.Record;
import org.apache.zookeeper.data.ClientInfo;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.CheckWatchesRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.ExistsResponse;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetACLResponse;
import org.apache.zookeeper.proto.GetAllChildrenNumberRequest;
import org.apache.zookeeper.proto.GetAllChildrenNumberResponse;
import org.apache.zookeeper.proto.GetChildren2Request;
import org.apache.zookeeper.proto.GetChildren2Response;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.GetEphemeralsRequest;
import org.apache.zookeeper.proto.GetEphemeralsResponse;
import org.apache.zookeeper.proto.RemoveWatchesRequest;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.SetWatches2;
import org.apache.zookeeper.proto.SyncRequest;
import org.apache.zookeeper.proto.SyncResponse;
import org.apache.zookeeper.proto.WhoAmIResponse;
import org.jspecify.annotations.Nullable;

/// Responds to the reads of one connection, and sets their watches.
final class ReadRequests {
    /// Signals that a read failed, and carries the ZooKeeper error code for the response.
    private static final class RefusedException extends Exception {
        private static final long serialVersionUID = 1L;

        private final int error;

        RefusedException(ZooKeeperError error) {
            super(error.name(), null, false, false);
            this.error = error.code();
        }
    }

    /// The most bytes of node data and child names in the response to one `multiRead`.
    @Limit(of = "nodes in the response to one `multiRead`", unit = Limit.Unit.BYTES)
    private static final long TOGETHER_BYTES_MAX = 16 << 20;

    private final ConnectionEnvironment environment;
    private final Credentials credentials;
    private final ConnectionWatches watches;

    ReadRequests(ConnectionEnvironment environment, Credentials credentials, ConnectionWatches watches) {
        this.environment = environment;
        this.credentials = credentials;
        this.watches = watches;
    }

    Response answer(Request request, long session) {
        try {
            return switch (request.type()) {
                case OpCode.MULTI_READ -> readAll(request.operations());
                case OpCode.WHO_AM_I -> Response.of(new WhoAmIResponse(clientInfos()));
                case OpCode.GET_EPHEMERALS -> Response.of(ephemerals(request.body(), session));
                case OpCode.RECONFIG -> Response.failed(ErrorCode.RECONFIG_DISABLED);
                default -> answer(request.body());
            };
        } catch (RefusedException e) {
            return Response.failed(e.error);
        }
    }

    private Response answer(@Nullable Record body) throws RefusedException {
        return switch (body) {
            case AddWatchRequest add -> watches.add(add);
            case CheckWatchesRequest check -> watches.check(check);
            case RemoveWatchesRequest remove -> watches.remove(remove);
            case SetWatches set -> watches.restore(set);
            case SetWatches2 set -> watches.restore(set);
            case null, default -> {
                @Nullable Record record = read(body);
                yield record == null ? Response.failed(ZooKeeperError.UNIMPLEMENTED.code()) : Response.of(record);
            }
        };
    }

    /// Answers a `multiRead`. An operation that fails does not affect the other operations.
    private Response readAll(List<Operation> operations) {
        var parts = new ArrayList<Part>(operations.size());
        long bytes = 0;
        for (Operation operation : operations) {
            try {
                boolean isAllowed = operation.type() == OpCode.GET_DATA || operation.type() == OpCode.GET_CHILDREN;
                @Nullable Record record = isAllowed ? read(operation.body()) : null;
                bytes += sizeBytes(record);
                if (bytes > TOGETHER_BYTES_MAX) {
                    return Response.failed(ErrorCode.MARSHALLING_ERROR);
                }
                parts.add(
                        record == null
                                ? Part.failed(ZooKeeperError.UNIMPLEMENTED.code())
                                : new Part(operation.type(), record));
            } catch (RefusedException e) {
                parts.add(Part.failed(e.error));
            }
        }
        return Response.of(parts);
    }

    private static long sizeBytes(@Nullable Record record) {
        return switch (record) {
            case GetDataResponse response when response.getData() != null -> response.getData().length;
            case GetChildrenResponse response ->
                response.getChildren().stream().mapToLong(String::length).sum();
            case null, default -> 0;
        };
    }

    private @Nullable Record read(@Nullable Record body) throws RefusedException {
        return switch (body) {
            case ExistsRequest exists -> exists(path(exists.getPath()), exists.getWatch());
            case GetDataRequest get -> {
                var node = watched(get.getPath(), get.getWatch(), WatchMode.DATA);
                yield new GetDataResponse(Records.array(node.data()), Records.stat(node.stat()));
            }
            case GetChildrenRequest get -> {
                watched(get.getPath(), get.getWatch(), WatchMode.CHILDREN);
                yield new GetChildrenResponse(children(get.getPath()));
            }
            case GetChildren2Request get -> {
                var node = watched(get.getPath(), get.getWatch(), WatchMode.CHILDREN);
                yield new GetChildren2Response(children(get.getPath()), Records.stat(node.stat()));
            }
            case GetACLRequest get -> acl(path(get.getPath()));
            case GetAllChildrenNumberRequest get -> {
                watched(get.getPath(), false, 0);
                yield new GetAllChildrenNumberResponse(
                        environment.tree().current().tree().descendantCount(path(get.getPath())));
            }
            case SyncRequest sync -> new SyncResponse(sync.getPath());
            case null, default -> null;
        };
    }

    private List<String> children(@Nullable String path) {
        return environment.tree().current().tree().children(path(path));
    }

    /// Returns the path that the client sent. As in ZooKeeper, a missing or empty path means the
    /// root.
    private static String path(@Nullable String sent) {
        return sent == null || sent.isEmpty() ? "/" : sent;
    }

    private TreeSnapshot snapshot(boolean withWatch) {
        return withWatch ? environment.tree().follow() : environment.tree().current();
    }

    /// Returns the node, or null if it does not exist. Checks the client's roles, but not the
    /// node's ACL.
    private @Nullable Znode find(String path, boolean withWatch) throws RefusedException {
        if (!credentials.hasRoleToRead(path)) {
            throw new RefusedException(ZooKeeperError.NO_AUTH);
        }
        return snapshot(withWatch).tree().find(path);
    }

    /// Returns a node that must exist and be readable, and sets a watch on it if `withWatch` is
    /// true.
    private Znode watched(@Nullable String pathOrNull, boolean withWatch, int mode) throws RefusedException {
        String path = path(pathOrNull);
        var node = find(path, withWatch);
        if (node == null) {
            throw new RefusedException(ZooKeeperError.NO_NODE);
        }
        if (!credentials.isAllowed(node.acl(), AclEntry.READ)) {
            throw new RefusedException(ZooKeeperError.NO_AUTH);
        }
        if (withWatch) {
            watch(path, mode);
        }
        return node;
    }

    private void watch(String path, int mode) throws RefusedException {
        if (!watches.add(path, mode)) {
            throw new RefusedException(ZooKeeperError.QUOTA_EXCEEDED);
        }
    }

    /// Answers an `exists` request. Unlike other reads, it sets the watch even if the node does not
    /// exist.
    private Record exists(String path, boolean withWatch) throws RefusedException {
        if (path.indexOf('\0') >= 0) {
            throw new RefusedException(ZooKeeperError.BAD_ARGUMENTS);
        }
        // The Python client kazoo creates a path starting at its deepest existing ancestor. So a client may learn
        // whether the ancestors of its own nodes exist, but nothing else about them.
        boolean isOnlyAncestor = !withWatch && !credentials.hasRoleToRead(path) && credentials.hasRoleBelow(path);
        var node = isOnlyAncestor ? snapshot(false).tree().find(path) : find(path, withWatch);
        if (node != null && !credentials.isAllowed(node.acl(), AclEntry.READ)) {
            throw new RefusedException(ZooKeeperError.NO_AUTH);
        }
        if (withWatch) {
            watch(path, WatchMode.DATA);
        }
        if (node == null) {
            throw new RefusedException(ZooKeeperError.NO_NODE);
        }
        return new ExistsResponse(isOnlyAncestor ? new Stat() : Records.stat(node.stat()));
    }

    private Record acl(String path) throws RefusedException {
        var node = find(path, false);
        if (node == null) {
            throw new RefusedException(ZooKeeperError.NO_NODE);
        }
        boolean isAdministrator = credentials.isAllowed(node.acl(), AclEntry.ADMIN);
        if (!isAdministrator && !credentials.isAllowed(node.acl(), AclEntry.READ)) {
            throw new RefusedException(ZooKeeperError.NO_AUTH);
        }
        var shown = isAdministrator
                ? node.acl()
                : node.acl().stream().map(AclCheck::withoutHash).toList();
        return new GetACLResponse(Records.acl(shown), Records.stat(node.stat()));
    }

    private Record ephemerals(@Nullable Record body, long session) {
        String prefix = body instanceof GetEphemeralsRequest get ? path(get.getPrefixPath()) : "/";
        return new GetEphemeralsResponse(environment.tree().current().tree().ephemerals(session).stream()
                .filter(path -> path.startsWith(prefix) && credentials.hasRoleToRead(path))
                .toList());
    }

    private List<ClientInfo> clientInfos() {
        return credentials.identities().stream().map(ReadRequests::clientInfo).toList();
    }

    private static ClientInfo clientInfo(Identity identity) {
        int colon = identity.scheme().equals("digest") ? identity.id().indexOf(':') : -1;
        return new ClientInfo(
                identity.scheme(), colon < 0 ? identity.id() : identity.id().substring(0, colon));
    }
}
