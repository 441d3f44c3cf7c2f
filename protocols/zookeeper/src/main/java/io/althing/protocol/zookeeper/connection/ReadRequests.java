package io.althing.protocol.zookeeper.connection;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.althing.feature.zookeeper.state.AclCheck;
import io.althing.feature.zookeeper.state.AclEntry;
import io.althing.feature.zookeeper.state.Identity;
import io.althing.feature.zookeeper.state.Znode;
import io.althing.feature.zookeeper.state.ZnodeTree;
import io.althing.feature.zookeeper.state.ZooKeeperError;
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
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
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

/// Responds to the reads of one connection, and sets their watches. A read has two steps. The first
/// reads the tree, has no side effects, and may run on any thread. The second runs on the event
/// loop, sets the watches, and returns the response.
record ReadRequests(Credentials credentials, ConnectionWatches watches) {
    /// Signals that a read failed, and carries the ZooKeeper error code for the response.
    private static final class RefusedException extends Exception {
        private static final long serialVersionUID = 1L;

        private final int error;

        RefusedException(ZooKeeperError error) {
            this(error.code());
        }

        RefusedException(int error) {
            super("error " + error, null, false, false);
            this.error = error;
        }
    }

    /// The result of reading one node.
    ///
    /// @param record the body of the response; null if the read has failed
    /// @param error the error code if the read has failed
    /// @param watchMode the [WatchMode] of the watch to set on `path`; 0 for none
    private record Found(@Nullable Record record, int error, String path, int watchMode) {
        static Found of(Record record) {
            return new Found(record, ErrorCode.OK, "", 0);
        }

        static Found failed(int error) {
            return new Found(null, error, "", 0);
        }

        Found watching(boolean withWatch, String watched, int mode) {
            return withWatch ? new Found(record, error, watched, mode) : this;
        }
    }

    /// The most bytes of node data and child names in the response to one `multiRead`. A name
    /// counts with its overhead, because a short name takes far more memory and time than its
    /// length.
    @Limit(of = "nodes in the response to one `multiRead`", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES)
    private static final long TOGETHER_BYTES_MAX = 16 << 20;

    @Limit(
            of = "names in one list of children, with 40 more bytes for each",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES,
            beyond = "`MARSHALLINGERROR`")
    private static final long CHILDREN_BYTES_MAX = 32 << 20;

    private static final int CHILD_OVERHEAD_BYTES = 40;

    /// Returns whether a request may set watches.
    static boolean setsWatches(Request request) {
        for (Operation operation : request.operations()) {
            boolean isWatching = switch (operation.body()) {
                case ExistsRequest exists -> exists.getWatch();
                case GetDataRequest get -> get.getWatch();
                case GetChildrenRequest get -> get.getWatch();
                case GetChildren2Request get -> get.getWatch();
                case AddWatchRequest _, SetWatches _, SetWatches2 _ -> true;
                case null, default -> false;
            };
            if (isWatching) {
                return true;
            }
        }
        return false;
    }

    /// Returns the path of an `exists` or `getData` request, or null for any other request.
    static @Nullable String pathOf(Request request) {
        return switch (request.type() == OpCode.EXISTS || request.type() == OpCode.GET_DATA ? request.body() : null) {
            case ExistsRequest exists -> path(exists.getPath());
            case GetDataRequest get -> path(get.getPath());
            case null, default -> null;
        };
    }

    /// Runs the first step of a read, and returns the second.
    Supplier<Response> lookUp(ZnodeTree tree, Request request, long session) {
        return switch (request.type()) {
            case OpCode.MULTI_READ -> readAll(tree, request.operations());
            case OpCode.WHO_AM_I -> () -> Response.of(new WhoAmIResponse(clientInfos()));
            case OpCode.GET_EPHEMERALS -> {
                Record paths = ephemerals(tree, request.body(), session);
                yield () -> Response.of(paths);
            }
            case OpCode.RECONFIG -> () -> Response.failed(ErrorCode.RECONFIG_DISABLED);
            default -> lookUp(tree, request.body());
        };
    }

    private Supplier<Response> lookUp(ZnodeTree tree, @Nullable Record body) {
        return switch (body) {
            case AddWatchRequest add -> () -> watches.add(add);
            case CheckWatchesRequest check -> () -> watches.check(check);
            case RemoveWatchesRequest remove -> () -> watches.remove(remove);
            case SetWatches set -> watches.restore(tree, set);
            case SetWatches2 set -> watches.restore(tree, set);
            case null, default -> {
                Found found = read(tree, body);
                yield () -> {
                    Found result = setWatch(found);
                    return result.record == null ? Response.failed(result.error) : Response.of(result.record);
                };
            }
        };
    }

    /// Sets the watch of a read, and returns its result, or an error if no more watches are
    /// allowed.
    private Found setWatch(Found found) {
        return found.watchMode == 0 || watches.add(found.path, found.watchMode)
                ? found
                : Found.failed(ZooKeeperError.QUOTA_EXCEEDED.code());
    }

    /// Reads for a `multiRead`. An operation that fails does not affect the other operations.
    private Supplier<Response> readAll(ZnodeTree tree, List<Operation> operations) {
        var all = new ArrayList<Found>(operations.size());
        long bytes = 0;
        for (Operation operation : operations) {
            boolean isAllowed = operation.type() == OpCode.GET_DATA || operation.type() == OpCode.GET_CHILDREN;
            all.add(read(tree, isAllowed ? operation.body() : null));
            bytes += sizeBytes(all.getLast().record);
            if (bytes > TOGETHER_BYTES_MAX) {
                return () -> Response.failed(ErrorCode.MARSHALLING_ERROR);
            }
        }
        return () -> {
            var parts = new ArrayList<Part>(all.size());
            for (int i = 0; i < all.size(); i++) {
                Found result = setWatch(all.get(i));
                parts.add(
                        result.record == null
                                ? Part.failed(result.error)
                                : new Part(operations.get(i).type(), result.record));
            }
            return Response.of(parts);
        };
    }

    private static long sizeBytes(@Nullable Record record) {
        return switch (record) {
            case GetDataResponse response when response.getData() != null -> response.getData().length;
            case GetChildrenResponse response ->
                response.getChildren().stream()
                        .mapToLong(name -> CHILD_OVERHEAD_BYTES + name.length())
                        .sum();
            case null, default -> 0;
        };
    }

    private Found read(ZnodeTree tree, @Nullable Record body) {
        try {
            return switch (body) {
                case ExistsRequest exists -> exists(tree, path(exists.getPath()), exists.getWatch());
                case GetDataRequest get -> {
                    String path = path(get.getPath());
                    var node = readable(tree, path);
                    yield Found.of(new GetDataResponse(Records.array(node.data()), Records.stat(node.stat())))
                            .watching(get.getWatch(), path, WatchMode.DATA);
                }
                case GetChildrenRequest get -> {
                    String path = path(get.getPath());
                    readable(tree, path);
                    yield Found.of(new GetChildrenResponse(children(tree, path)))
                            .watching(get.getWatch(), path, WatchMode.CHILDREN);
                }
                case GetChildren2Request get -> {
                    String path = path(get.getPath());
                    var node = readable(tree, path);
                    yield Found.of(new GetChildren2Response(children(tree, path), Records.stat(node.stat())))
                            .watching(get.getWatch(), path, WatchMode.CHILDREN);
                }
                case GetACLRequest get -> Found.of(acl(tree, path(get.getPath())));
                case GetAllChildrenNumberRequest get -> {
                    readable(tree, path(get.getPath()));
                    yield Found.of(new GetAllChildrenNumberResponse(tree.descendantCount(path(get.getPath()))));
                }
                case SyncRequest sync -> Found.of(new SyncResponse(sync.getPath()));
                case null, default -> Found.failed(ZooKeeperError.UNIMPLEMENTED.code());
            };
        } catch (RefusedException e) {
            return Found.failed(e.error);
        }
    }

    /// Lists the children of a node, which can have far more of them than fit into the heap.
    private static List<String> children(ZnodeTree tree, String path) throws RefusedException {
        var names = new ArrayList<String>();
        long bytes = 0;
        for (Iterator<String> all = tree.childrenAfter(path, "").iterator(); all.hasNext(); ) {
            names.add(all.next());
            bytes += CHILD_OVERHEAD_BYTES + names.getLast().length();
            if (bytes > CHILDREN_BYTES_MAX) {
                throw new RefusedException(ErrorCode.MARSHALLING_ERROR);
            }
        }
        return names;
    }

    /// Returns the path that the client sent. As in ZooKeeper, a missing or empty path means the
    /// root.
    private static String path(@Nullable String sent) {
        return sent == null || sent.isEmpty() ? "/" : sent;
    }

    /// Returns the node, or null if it does not exist. Checks the client's roles, but not the
    /// node's ACL.
    private @Nullable Znode find(ZnodeTree tree, String path) throws RefusedException {
        if (!credentials.hasRoleToRead(path)) {
            throw new RefusedException(ZooKeeperError.NO_AUTH);
        }
        return tree.find(path);
    }

    /// Returns a node that must exist and be readable.
    @CanIgnoreReturnValue
    private Znode readable(ZnodeTree tree, String path) throws RefusedException {
        var node = find(tree, path);
        if (node == null) {
            throw new RefusedException(ZooKeeperError.NO_NODE);
        }
        if (!credentials.isAllowed(node.acl(), AclEntry.READ)) {
            throw new RefusedException(ZooKeeperError.NO_AUTH);
        }
        return node;
    }

    /// Answers an `exists` request. Unlike other reads, it sets the watch even if the node does not
    /// exist.
    private Found exists(ZnodeTree tree, String path, boolean withWatch) throws RefusedException {
        if (path.indexOf('\0') >= 0) {
            throw new RefusedException(ZooKeeperError.BAD_ARGUMENTS);
        }
        // The Python client kazoo creates a path starting at its deepest existing ancestor. So a client may learn
        // whether the ancestors of its own nodes exist, but nothing else about them.
        boolean isOnlyAncestor = !withWatch && !credentials.hasRoleToRead(path) && credentials.hasRoleBelow(path);
        var node = isOnlyAncestor ? tree.find(path) : find(tree, path);
        if (node != null && !credentials.isAllowed(node.acl(), AclEntry.READ)) {
            throw new RefusedException(ZooKeeperError.NO_AUTH);
        }
        Found found = node == null
                ? Found.failed(ZooKeeperError.NO_NODE.code())
                : Found.of(new ExistsResponse(isOnlyAncestor ? new Stat() : Records.stat(node.stat())));
        return found.watching(withWatch, path, WatchMode.DATA);
    }

    private Record acl(ZnodeTree tree, String path) throws RefusedException {
        var node = find(tree, path);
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

    private Record ephemerals(ZnodeTree tree, @Nullable Record body, long session) {
        String prefix = body instanceof GetEphemeralsRequest get ? path(get.getPrefixPath()) : "/";
        return new GetEphemeralsResponse(tree.ephemerals(session).stream()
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
