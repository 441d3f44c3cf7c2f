package io.althing.protocol.zookeeper.connection;

import io.althing.feature.zookeeper.state.Znode;
import io.althing.feature.zookeeper.state.ZnodeTree;
import io.althing.feature.zookeeper.state.ZooKeeperError;
import io.althing.protocol.zookeeper.watch.WatchMode;
import io.althing.protocol.zookeeper.watch.WatchNotification;
import io.althing.protocol.zookeeper.watch.WatchSet;
import io.althing.protocol.zookeeper.wire.ErrorCode;
import io.althing.protocol.zookeeper.wire.Records;
import io.althing.protocol.zookeeper.wire.Response;
import java.util.List;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.CheckWatchesRequest;
import org.apache.zookeeper.proto.ErrorResponse;
import org.apache.zookeeper.proto.RemoveWatchesRequest;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.SetWatches2;
import org.jspecify.annotations.Nullable;

/// The watches of one connection: sets and removes them, and sends their events.
final class ConnectionWatches {
    private static final long NO_ZXID = -1;

    /// The order is that of `AddWatchMode`.
    private static final int[] ADDED_MODES = {WatchMode.PERSISTENT, WatchMode.RECURSIVE};

    /// The order is that of `Watcher.WatcherType`, from 1 on.
    private static final int[] NAMED_MODES = {
        WatchMode.CHILDREN, WatchMode.DATA, WatchMode.ANY, WatchMode.PERSISTENT, WatchMode.RECURSIVE
    };

    private final ConnectionEnvironment environment;
    private final SessionConnection connection;
    private final Credentials credentials;
    private final WatchSet watches;

    /// @param client address of the client
    ConnectionWatches(
            ConnectionEnvironment environment, SessionConnection connection, Credentials credentials, String client) {
        this.environment = environment;
        this.connection = connection;
        this.credentials = credentials;
        this.watches = new WatchSet(client, this::send, environment.userMeters().watchCounter());
    }

    WatchSet set() {
        return watches;
    }

    /// Returns whether there was memory for the watch, and its user may have it.
    boolean add(String path, int mode) {
        return environment.watches().add(watches, credentials.chargedCaller(), path, mode);
    }

    private void send(WatchNotification event) {
        // A client that may not read the node any more has lost its watch all the same.
        if (credentials.mayRead(event.path(), event.acl())) {
            connection.notify(event.frame());
        }
    }

    /// Needs a login, but no role for the path: a recursive watch may be above the nodes that the
    /// client can read. Each event is checked.
    Response add(AddWatchRequest request) {
        if (!credentials.isLoggedIn()) {
            return Response.failed(ZooKeeperError.NO_AUTH.code());
        }
        int mode = request.getMode();
        if (mode < 0 || mode >= ADDED_MODES.length) {
            return Response.failed(ErrorCode.MARSHALLING_ERROR);
        }
        environment.tree().follow();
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

    Response restore(SetWatches request) {
        return restore(new SetWatches2(
                request.getRelativeZxid(),
                request.getDataWatches(),
                request.getExistWatches(),
                request.getChildWatches(),
                List.of(),
                List.of()));
    }

    /// Sets the watches again that the client had on its connection before. Those whose change it
    /// missed fire at once, as in ZooKeeper whatever the ACL is. Clients log in before they send this.
    Response restore(SetWatches2 request) {
        if (!credentials.isLoggedIn()) {
            return Response.failed(ZooKeeperError.NO_AUTH.code());
        }
        ZnodeTree tree = environment.tree().follow().tree();
        long seen = request.getRelativeZxid();
        for (String path : readablePaths(request.getDataWatches())) {
            Znode node = tree.find(path);
            restore(
                    path,
                    WatchMode.DATA,
                    node == null
                            ? WatchNotification.NODE_DELETED
                            : node.stat().mzxid() > seen ? WatchNotification.NODE_DATA_CHANGED : 0);
        }
        for (String path : readablePaths(request.getExistWatches())) {
            restore(path, WatchMode.DATA, tree.find(path) == null ? 0 : WatchNotification.NODE_CREATED);
        }
        for (String path : readablePaths(request.getChildWatches())) {
            Znode node = tree.find(path);
            restore(
                    path,
                    WatchMode.CHILDREN,
                    node == null
                            ? WatchNotification.NODE_DELETED
                            : node.stat().pzxid() > seen ? WatchNotification.NODE_CHILDREN_CHANGED : 0);
        }
        paths(request.getPersistentWatches()).forEach(path -> restore(path, WatchMode.PERSISTENT, 0));
        paths(request.getPersistentRecursiveWatches()).forEach(path -> restore(path, WatchMode.RECURSIVE, 0));
        return Response.EMPTY;
    }

    /// @param missedEvent 0 for none
    private void restore(String path, int mode, int missedEvent) {
        if (missedEvent != 0) {
            connection.notify(environment.encoder().notification(NO_ZXID, missedEvent, path));
        } else if (!add(path, mode)) {
            // Clients ignore an error here. Another member may have memory for their watches.
            connection.close();
        }
    }

    /// The others get neither an event nor a watch: either would show whether the node exists.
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
