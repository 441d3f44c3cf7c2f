package io.althing.protocol.zookeeper.connection;

import io.althing.feature.zookeeper.state.Znode;
import io.althing.feature.zookeeper.state.ZnodeTree;
import io.althing.feature.zookeeper.state.ZooKeeperError;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.protocol.zookeeper.watch.WatchMode;
import io.althing.protocol.zookeeper.watch.WatchNotification;
import io.althing.protocol.zookeeper.watch.WatchSet;
import io.althing.protocol.zookeeper.wire.ErrorCode;
import io.althing.protocol.zookeeper.wire.Records;
import io.althing.protocol.zookeeper.wire.Response;
import io.althing.store.data.Limit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.CheckWatchesRequest;
import org.apache.zookeeper.proto.ErrorResponse;
import org.apache.zookeeper.proto.RemoveWatchesRequest;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.SetWatches2;
import org.jspecify.annotations.Nullable;

/// Sets and removes the watches of one connection, and sends their events to the client.
final class ConnectionWatches {
    /// A client that does not read its events is disconnected when so many bytes wait for it.
    @Limit(
            of = "events that a client has not read",
            per = Limit.Per.CONNECTION,
            unit = Limit.Unit.BYTES,
            beyond = "the connection is closed")
    static final long UNREAD_BYTES_MAX = 16 << 20;

    private static final long NO_ZXID = -1;

    /// The watch modes, indexed by the number of ZooKeeper's `AddWatchMode`.
    private static final int[] ADDED_MODES = {WatchMode.PERSISTENT, WatchMode.RECURSIVE};

    /// The watch modes, indexed by the number of ZooKeeper's `Watcher.WatcherType` minus 1.
    private static final int[] NAMED_MODES = {
        WatchMode.CHILDREN, WatchMode.DATA, WatchMode.ANY, WatchMode.PERSISTENT, WatchMode.RECURSIVE
    };

    private final ConnectionEnvironment environment;
    private final SessionConnection connection;
    private final Credentials credentials;
    private final WatchSet watches;

    ConnectionWatches(
            ConnectionEnvironment environment,
            SessionConnection connection,
            Credentials credentials,
            ClientConnection client) {
        this.environment = environment;
        this.connection = connection;
        this.credentials = credentials;
        this.watches = new WatchSet(
                client, this::send, connection::abort, environment.userMeters().watchCounter());
    }

    WatchSet set() {
        return watches;
    }

    /// Adds a watch. Returns false if the memory for watches is used up, or the user has reached
    /// the limit of watches.
    boolean add(String path, int mode) {
        return environment.watches().add(watches, credentials.chargedCaller(), path, mode);
    }

    private void send(WatchNotification event) {
        // A client that may no longer read the node gets no event. A one-time watch is used up anyway.
        if (credentials.mayRead(event.path(), event.acl())) {
            connection.notify(event.frame());
        }
    }

    /// Adds a persistent watch. This needs a login, but no permission for the path, because a
    /// recursive watch may be set above the nodes that the client can read. Instead, the permission
    /// is checked for each event.
    Response add(AddWatchRequest request) {
        if (!credentials.isLoggedIn()) {
            return Response.failed(ZooKeeperError.NO_AUTH.code());
        }
        int mode = request.getMode();
        if (mode < 0 || mode >= ADDED_MODES.length) {
            return Response.failed(ErrorCode.MARSHALLING_ERROR);
        }
        return add(Records.text(request.getPath()), ADDED_MODES[mode])
                ? Response.of(new ErrorResponse(ErrorCode.OK))
                : Response.failed(ZooKeeperError.QUOTA_EXCEEDED.code());
    }

    Response check(CheckWatchesRequest request) {
        return named(request.getPath(), request.getType(), false);
    }

    Response remove(RemoveWatchesRequest request) {
        return named(request.getPath(), request.getType(), true);
    }

    private Response named(@Nullable String pathOrNull, int type, boolean isRemoved) {
        if (type < 1 || type > NAMED_MODES.length) {
            return Response.failed(ErrorCode.MARSHALLING_ERROR);
        }
        String path = Records.text(pathOrNull);
        int modes = NAMED_MODES[type - 1];
        if (!watches.has(path, modes)) {
            return Response.failed(ErrorCode.NO_WATCHER);
        }
        if (isRemoved) {
            environment.watches().remove(watches, path, modes);
        }
        return Response.EMPTY;
    }

    Supplier<Response> restore(ZnodeTree tree, SetWatches request) {
        return restore(
                tree,
                new SetWatches2(
                        request.getRelativeZxid(),
                        request.getDataWatches(),
                        request.getExistWatches(),
                        request.getChildWatches(),
                        List.of(),
                        List.of()));
    }

    /// Restores the watches that the client had on its previous connection. A one-time watch whose
    /// node has changed in the meantime fires at once. As in ZooKeeper, the event is dropped if the
    /// node's ACL forbids reading. Clients log in before they send this request.
    ///
    /// This method only reads. The result sets the watches, and must be called on the event loop.
    Supplier<Response> restore(ZnodeTree tree, SetWatches2 request) {
        if (!credentials.isLoggedIn()) {
            return () -> Response.failed(ZooKeeperError.NO_AUTH.code());
        }
        record Restored(String path, int mode, int missedEvent) {}
        var all = new ArrayList<Restored>();
        long seen = request.getRelativeZxid();
        for (String path : readablePaths(request.getDataWatches())) {
            Znode node = tree.find(path);
            all.add(new Restored(
                    path,
                    WatchMode.DATA,
                    node == null
                            ? WatchNotification.NODE_DELETED
                            : node.stat().mzxid() > seen ? WatchNotification.NODE_DATA_CHANGED : 0));
        }
        for (String path : readablePaths(request.getExistWatches())) {
            all.add(new Restored(path, WatchMode.DATA, tree.acl(path) == null ? 0 : WatchNotification.NODE_CREATED));
        }
        for (String path : readablePaths(request.getChildWatches())) {
            Znode node = tree.find(path);
            all.add(new Restored(
                    path,
                    WatchMode.CHILDREN,
                    node == null
                            ? WatchNotification.NODE_DELETED
                            : node.stat().pzxid() > seen ? WatchNotification.NODE_CHILDREN_CHANGED : 0));
        }
        all.removeIf(each -> {
            var acl = each.missedEvent == 0 ? null : tree.acl(each.path);
            return acl != null && !credentials.mayRead(each.path, acl);
        });
        return () -> {
            all.forEach(each -> restore(each.path, each.mode, each.missedEvent));
            paths(request.getPersistentWatches()).forEach(path -> restore(path, WatchMode.PERSISTENT, 0));
            paths(request.getPersistentRecursiveWatches()).forEach(path -> restore(path, WatchMode.RECURSIVE, 0));
            return Response.EMPTY;
        };
    }

    /// Sends the event that a watch has missed, or sets the watch again if it has missed none.
    ///
    /// @param missedEvent the type of the missed event, or 0 if there is none
    private void restore(String path, int mode, int missedEvent) {
        if (missedEvent != 0) {
            connection.notify(environment.encoder().notification(NO_ZXID, missedEvent, path));
        } else if (!add(path, mode)) {
            // Clients ignore an error response here, so disconnect. Another member may have memory for their
            // watches.
            connection.close();
        }
    }

    /// Returns only the paths that the client's roles allow it to read. Other paths get neither an
    /// event nor a watch, because either would reveal whether the node exists.
    private List<String> readablePaths(@Nullable List<String> sent) {
        return paths(sent).stream().filter(credentials::hasRoleToRead).toList();
    }

    private static List<String> paths(@Nullable List<String> sent) {
        return sent == null ? List.of() : sent.stream().map(Records::text).toList();
    }

    void disconnected() {
        environment.watches().removeAll(watches);
    }
}
