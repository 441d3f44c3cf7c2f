package io.althing.protocol.zookeeper.connection;

import io.althing.feature.zookeeper.state.NodeKind;
import io.althing.feature.zookeeper.state.NodeStat;
import io.althing.feature.zookeeper.state.TreeOperation;
import io.althing.feature.zookeeper.state.ZooKeeperError;
import io.althing.feature.zookeeper.state.ZooKeeperResponse.OperationResult;
import io.althing.protocol.zookeeper.wire.OpCode;
import io.althing.protocol.zookeeper.wire.Records;
import io.althing.protocol.zookeeper.wire.Request;
import io.althing.protocol.zookeeper.wire.Request.Operation;
import io.althing.protocol.zookeeper.wire.Response;
import io.althing.protocol.zookeeper.wire.Response.Part;
import java.util.ArrayList;
import java.util.List;
import org.apache.jute.Record;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.proto.CheckVersionRequest;
import org.apache.zookeeper.proto.Create2Response;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateResponse;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetACLResponse;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetDataResponse;
import org.jspecify.annotations.Nullable;

/// Translates ZooKeeper's write requests into operations of the state machine, and their results
/// into responses.
final class TreeOperations {
    /// The mode of a create request. The ordinal equals the request's flags, as in ZooKeeper's
    /// `CreateMode`.
    private enum CreateMode {
        PERSISTENT(NodeKind.PERSISTENT, false),
        EPHEMERAL(NodeKind.EPHEMERAL, false),
        PERSISTENT_SEQUENTIAL(NodeKind.PERSISTENT, true),
        EPHEMERAL_SEQUENTIAL(NodeKind.EPHEMERAL, true),
        CONTAINER(NodeKind.CONTAINER, false),
        WITH_TTL(NodeKind.TTL, false),
        SEQUENTIAL_WITH_TTL(NodeKind.TTL, true);

        private static final CreateMode[] BY_FLAGS = values();

        private final NodeKind kind;
        private final boolean isSequential;

        CreateMode(NodeKind kind, boolean isSequential) {
            this.kind = kind;
            this.isSequential = isSequential;
        }
    }

    private TreeOperations() {}

    static boolean isWrite(int type) {
        return switch (type) {
            case OpCode.CREATE,
                    OpCode.CREATE2,
                    OpCode.CREATE_CONTAINER,
                    OpCode.CREATE_TTL,
                    OpCode.DELETE,
                    OpCode.SET_DATA,
                    OpCode.SET_ACL,
                    OpCode.MULTI -> true;
            default -> false;
        };
    }

    /// Returns the operations of a write request, or null if one of them has invalid arguments or
    /// is not allowed in a write.
    static @Nullable List<TreeOperation> of(Request request) {
        var operations = new ArrayList<TreeOperation>(request.operations().size());
        for (Operation each : request.operations()) {
            var operation = of(each);
            if (operation == null) {
                return null;
            }
            operations.add(operation);
        }
        return operations;
    }

    private static @Nullable TreeOperation of(Operation operation) {
        return switch (operation.body()) {
            case CreateRequest create -> {
                var mode = mode(create.getFlags(), operation.type());
                yield mode == null ? null : create(mode, create.getPath(), create.getData(), create.getAcl(), 0);
            }
            case CreateTTLRequest create -> {
                var mode = mode(create.getFlags(), operation.type());
                yield mode == null
                        ? null
                        : create(mode, create.getPath(), create.getData(), create.getAcl(), create.getTtl());
            }
            case DeleteRequest delete -> new TreeOperation.Delete(Records.text(delete.getPath()), delete.getVersion());
            case SetDataRequest set ->
                new TreeOperation.SetData(Records.text(set.getPath()), Records.bytes(set.getData()), set.getVersion());
            case SetACLRequest set ->
                new TreeOperation.SetAcl(Records.text(set.getPath()), Records.entries(set.getAcl()), set.getVersion());
            case CheckVersionRequest check ->
                new TreeOperation.CheckVersion(Records.text(check.getPath()), check.getVersion());
            case null, default -> null;
        };
    }

    /// Returns the mode for the flags of a create request, or null if the flags are invalid. TTL
    /// flags are valid exactly in a `createTTL` request. Only a `createContainer` request creates a
    /// container; other requests with the container flag create a persistent node.
    private static @Nullable CreateMode mode(int flags, int type) {
        if (flags < 0 || flags >= CreateMode.BY_FLAGS.length) {
            return null;
        }
        CreateMode mode = CreateMode.BY_FLAGS[flags];
        if ((mode.kind == NodeKind.TTL) != (type == OpCode.CREATE_TTL)) {
            return null;
        }
        return mode == CreateMode.CONTAINER && type != OpCode.CREATE_CONTAINER ? CreateMode.PERSISTENT : mode;
    }

    private static TreeOperation create(
            CreateMode mode, @Nullable String path, byte @Nullable [] data, @Nullable List<ACL> acl, long ttlMillis) {
        return new TreeOperation.Create(
                Records.text(path), Records.bytes(data), Records.entries(acl), mode.kind, mode.isSequential, ttlMillis);
    }

    /// Builds the response to a successful write.
    ///
    /// @param results one result for each operation of the request
    static Response succeeded(Request request, List<OperationResult> results) {
        if (request.type() != OpCode.MULTI) {
            Record record = record(request.type(), results.getFirst());
            return record == null ? Response.EMPTY : Response.of(record);
        }
        var parts = new ArrayList<Part>(results.size());
        for (int i = 0; i < results.size(); i++) {
            int type = request.operations().get(i).type();
            boolean isCreate2 = type == OpCode.CREATE_CONTAINER || type == OpCode.CREATE_TTL;
            parts.add(new Part(isCreate2 ? OpCode.CREATE2 : type, record(type, results.get(i))));
        }
        return Response.of(parts);
    }

    private static @Nullable Record record(int type, OperationResult result) {
        NodeStat stat = result.stat();
        return switch (type) {
            case OpCode.CREATE -> new CreateResponse(result.path());
            case OpCode.CREATE2, OpCode.CREATE_CONTAINER, OpCode.CREATE_TTL ->
                stat == null ? null : new Create2Response(result.path(), Records.stat(stat));
            case OpCode.SET_DATA -> stat == null ? null : new SetDataResponse(Records.stat(stat));
            case OpCode.SET_ACL -> stat == null ? null : new SetACLResponse(Records.stat(stat));
            default -> null;
        };
    }

    /// Builds the response to a failed write.
    ///
    /// @param failed the index of the operation that failed
    static Response failed(Request request, ZooKeeperError error, int failed) {
        if (request.type() != OpCode.MULTI) {
            return Response.failed(error.code());
        }
        var parts = new ArrayList<Part>(request.operations().size());
        for (int i = 0; i < request.operations().size(); i++) {
            var shown = i < failed ? ZooKeeperError.OK : i > failed ? ZooKeeperError.RUNTIME_INCONSISTENCY : error;
            parts.add(Part.failed(shown.code()));
        }
        return Response.of(parts);
    }
}
