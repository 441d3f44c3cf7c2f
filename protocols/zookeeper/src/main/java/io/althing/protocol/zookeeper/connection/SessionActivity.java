package io.althing.protocol.zookeeper.connection;

import io.althing.feature.zookeeper.state.ZooKeeperError;
import io.althing.platform.activity.ClientActivity;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.activity.UseType;
import io.althing.protocol.zookeeper.wire.ErrorCode;
import io.althing.protocol.zookeeper.wire.OpCode;
import io.althing.protocol.zookeeper.wire.Request;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.CheckVersionRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetAllChildrenNumberRequest;
import org.apache.zookeeper.proto.GetChildren2Request;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.jspecify.annotations.Nullable;

/// Reports the requests of one connection to the views of who uses what. `WatchTable` reports the
/// watches.
record SessionActivity(ClientActivity client) {
    /// The names of the request types, as ZooKeeper's documentation spells them.
    private static final Map<Integer, String> OPERATIONS = Map.ofEntries(
            Map.entry(OpCode.CREATE, "create"),
            Map.entry(OpCode.DELETE, "delete"),
            Map.entry(OpCode.EXISTS, "exists"),
            Map.entry(OpCode.GET_DATA, "getData"),
            Map.entry(OpCode.SET_DATA, "setData"),
            Map.entry(OpCode.GET_ACL, "getACL"),
            Map.entry(OpCode.SET_ACL, "setACL"),
            Map.entry(OpCode.GET_CHILDREN, "getChildren"),
            Map.entry(OpCode.SYNC, "sync"),
            Map.entry(OpCode.PING, "ping"),
            Map.entry(OpCode.GET_CHILDREN2, "getChildren2"),
            Map.entry(OpCode.CHECK, "check"),
            Map.entry(OpCode.MULTI, "multi"),
            Map.entry(OpCode.CREATE2, "create2"),
            Map.entry(OpCode.RECONFIG, "reconfig"),
            Map.entry(OpCode.CHECK_WATCHES, "checkWatches"),
            Map.entry(OpCode.REMOVE_WATCHES, "removeWatches"),
            Map.entry(OpCode.CREATE_CONTAINER, "createContainer"),
            Map.entry(OpCode.CREATE_TTL, "createTTL"),
            Map.entry(OpCode.MULTI_READ, "multiRead"),
            Map.entry(OpCode.AUTH, "auth"),
            Map.entry(OpCode.SET_WATCHES, "setWatches"),
            Map.entry(OpCode.SASL, "sasl"),
            Map.entry(OpCode.GET_EPHEMERALS, "getEphemerals"),
            Map.entry(OpCode.GET_ALL_CHILDREN_NUMBER, "getAllChildrenNumber"),
            Map.entry(OpCode.SET_WATCHES2, "setWatches2"),
            Map.entry(OpCode.ADD_WATCH, "addWatch"),
            Map.entry(OpCode.WHO_AM_I, "whoAmI"),
            Map.entry(OpCode.CLOSE_SESSION, "closeSession"));

    /// The results that recipes expect, and that are therefore no errors.
    private static final Set<Integer> EXPECTED = Set.of(
            ErrorCode.OK,
            ErrorCode.NO_WATCHER,
            ZooKeeperError.NO_NODE.code(),
            ZooKeeperError.NODE_EXISTS.code(),
            ZooKeeperError.NOT_EMPTY.code(),
            ZooKeeperError.BAD_VERSION.code());

    /// ZooKeeper's clients never name their application. But Dubbo puts that name into the
    /// ephemeral nodes of its providers and consumers.
    private static final Pattern DUBBO_APPLICATION = Pattern.compile("%(?:3F|26)application%3D([\\w.-]{1,100})");

    private static final Pattern SEQUENCE_NUMBER = Pattern.compile("(?<!\\d)0\\d{9}$");

    private static final int REPORTED_EPHEMERALS = 1_000;

    // The flags of a create request.
    private static final int EPHEMERAL = 1;
    private static final int PERSISTENT_SEQUENTIAL = 2;
    private static final int EPHEMERAL_SEQUENTIAL = 3;
    private static final int SEQUENTIAL_WITH_TTL = 6;

    /// Reports a request when its response is known.
    void answered(Request request, int error) {
        if (error == ErrorCode.OK && (request.type() == OpCode.AUTH || request.type() == OpCode.SASL)) {
            // A login would show the same client a second time, without its user.
            return;
        }
        RequestActivity activity =
                client.begin(OPERATIONS.getOrDefault(request.type(), "unknown request"), request.arrivedNanos());
        for (Request.Operation operation : request.operations()) {
            addName(activity, operation.body(), error == ErrorCode.OK);
        }
        if (EXPECTED.contains(error)) {
            activity.end();
        } else if (error == ZooKeeperError.NO_AUTH.code() || error == ErrorCode.AUTH_FAILED) {
            activity.refuse(nameOf(error));
        } else {
            activity.fail(nameOf(error));
        }
    }

    /// Reports the ephemeral nodes that the session still owns. A provider creates its node only once,
    /// so without this, it would seem to have stopped using the node a day later.
    void stillOwns(List<String> paths) {
        if (!paths.isEmpty()) {
            RequestActivity activity = client.begin("session");
            for (String path : paths.subList(0, Math.min(paths.size(), REPORTED_EPHEMERALS))) {
                // A node does not store whether it is sequential, so this goes by its name.
                addCreation(
                        activity, path, SEQUENCE_NUMBER.matcher(path).find() ? EPHEMERAL_SEQUENTIAL : EPHEMERAL, true);
            }
            activity.end();
        }
    }

    /// Reports that the member closes the connection, because it cannot serve a request.
    void unserved() {
        client.begin("request").fail("CONNECTION_LOSS");
    }

    private void addName(RequestActivity activity, @Nullable Record body, boolean isDone) {
        switch (body) {
            case CreateRequest create -> addCreation(activity, create.getPath(), create.getFlags(), isDone);
            case CreateTTLRequest create -> addCreation(activity, create.getPath(), create.getFlags(), isDone);
            case DeleteRequest delete -> activity.write(NameKind.ZNODE, path(delete.getPath()));
            case SetDataRequest set -> activity.write(NameKind.ZNODE, path(set.getPath()));
            case SetACLRequest set -> activity.write(NameKind.ZNODE, path(set.getPath()));
            case CheckVersionRequest check -> activity.read(NameKind.ZNODE, path(check.getPath()));
            case ExistsRequest exists -> activity.read(NameKind.ZNODE, path(exists.getPath()));
            case GetDataRequest get -> activity.read(NameKind.ZNODE, path(get.getPath()));
            case GetACLRequest get -> activity.read(NameKind.ZNODE, path(get.getPath()));
            case GetChildrenRequest get -> activity.read(NameKind.ZNODE, path(get.getPath()));
            case GetChildren2Request get -> activity.read(NameKind.ZNODE, path(get.getPath()));
            case GetAllChildrenNumberRequest get -> activity.read(NameKind.ZNODE, path(get.getPath()));
            case null, default -> {}
        }
    }

    /// The recipes for locks and elections queue in ephemeral sequential nodes. The name of such a
    /// node is used only once, so the client counts as a holder of the parent.
    private void addCreation(RequestActivity activity, @Nullable String sent, int flags, boolean isDone) {
        String path = path(sent);
        if (isDone && flags == EPHEMERAL_SEQUENTIAL) {
            String parent = path.substring(0, Math.max(1, path.lastIndexOf('/')));
            activity.uses(UseType.HOLD, NameKind.ZNODE, Bytes.utf8(parent), false);
        } else if (isDone && flags == EPHEMERAL) {
            Matcher dubbo = DUBBO_APPLICATION.matcher(path);
            if (dubbo.find()) {
                client.application(dubbo.group(1));
            }
            activity.uses(UseType.HOLD, NameKind.ZNODE, Bytes.utf8(path), false);
        } else {
            boolean isPrefix = flags == PERSISTENT_SEQUENTIAL || flags == SEQUENTIAL_WITH_TTL;
            activity.uses(UseType.WRITE, NameKind.ZNODE, Bytes.utf8(path), isPrefix);
        }
    }

    private static String path(@Nullable String sent) {
        return sent == null || sent.isEmpty() ? "/" : sent;
    }

    private static String nameOf(int error) {
        return switch (error) {
            case ErrorCode.MARSHALLING_ERROR -> "MARSHALLING_ERROR";
            case ErrorCode.AUTH_FAILED -> "AUTH_FAILED";
            case ErrorCode.RECONFIG_DISABLED -> "RECONFIG_DISABLED";
            default ->
                Stream.of(ZooKeeperError.values())
                        .filter(each -> each.code() == error)
                        .map(Enum::name)
                        .findFirst()
                        .orElse(Integer.toString(error));
        };
    }
}
