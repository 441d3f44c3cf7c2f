package io.althing.protocol.zookeeper.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.InputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.CheckVersionRequest;
import org.apache.zookeeper.proto.CheckWatchesRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetAllChildrenNumberRequest;
import org.apache.zookeeper.proto.GetChildren2Request;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetEphemeralsRequest;
import org.apache.zookeeper.proto.GetSASLRequest;
import org.apache.zookeeper.proto.MultiHeader;
import org.apache.zookeeper.proto.RemoveWatchesRequest;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.SetWatches2;
import org.apache.zookeeper.proto.SyncRequest;
import org.jspecify.annotations.Nullable;

/// A decoded request of a client.
///
/// @param xid the client's number for the request, which the response repeats
/// @param operations the operations of a `multi` or `multiRead`; other requests have a single
///     operation
/// @param sizeBytes the size of the request's frame
public record Request(int xid, int type, List<Operation> operations, int sizeBytes, long arrivedNanos) {
    /// One operation of a request.
    ///
    /// @param type a constant of [OpCode]
    /// @param body the arguments, or null if the type has none or is unknown
    public record Operation(int type, @Nullable Record body) {}

    /// Decodes a request. If its body is malformed, the result has the type [OpCode#ERROR].
    ///
    /// @param frame the frame without its length prefix
    /// @throws IOException if not even the header can be read
    public static Request read(ByteBuf frame) throws IOException {
        int sizeBytes = frame.readableBytes();
        // Limit strings to the size of the frame, so that a wrong length cannot allocate much memory.
        var in = new BinaryInputArchive(new ByteBufInputStream(frame), sizeBytes, 0);
        var header = new RequestHeader();
        header.deserialize(in, "header");
        int type = header.getType();
        long now = System.nanoTime();
        try {
            List<Operation> operations = type == OpCode.MULTI || type == OpCode.MULTI_READ
                    ? readOperations(in)
                    : List.of(new Operation(type, readBody(type, in)));
            return new Request(header.getXid(), type, operations, sizeBytes, now);
        } catch (IOException _) {
            return new Request(header.getXid(), OpCode.ERROR, List.of(), sizeBytes, now);
        }
    }

    private static List<Operation> readOperations(InputArchive in) throws IOException {
        var operations = new ArrayList<Operation>();
        var header = new MultiHeader();
        for (header.deserialize(in, "header"); !header.getDone(); header.deserialize(in, "header")) {
            operations.add(new Operation(header.getType(), readBody(header.getType(), in)));
        }
        return operations;
    }

    private static @Nullable Record readBody(int type, InputArchive in) throws IOException {
        @Nullable Record body = emptyBody(type);
        if (body != null) {
            body.deserialize(in, "request");
        }
        return body;
    }

    private static @Nullable Record emptyBody(int type) {
        return switch (type) {
            case OpCode.CREATE, OpCode.CREATE2, OpCode.CREATE_CONTAINER -> new CreateRequest();
            case OpCode.CREATE_TTL -> new CreateTTLRequest();
            case OpCode.DELETE -> new DeleteRequest();
            case OpCode.SET_DATA -> new SetDataRequest();
            case OpCode.SET_ACL -> new SetACLRequest();
            case OpCode.CHECK -> new CheckVersionRequest();
            case OpCode.EXISTS -> new ExistsRequest();
            case OpCode.GET_DATA -> new GetDataRequest();
            case OpCode.GET_ACL -> new GetACLRequest();
            case OpCode.GET_CHILDREN -> new GetChildrenRequest();
            case OpCode.GET_CHILDREN2 -> new GetChildren2Request();
            case OpCode.GET_EPHEMERALS -> new GetEphemeralsRequest();
            case OpCode.GET_ALL_CHILDREN_NUMBER -> new GetAllChildrenNumberRequest();
            case OpCode.SYNC -> new SyncRequest();
            case OpCode.ADD_WATCH -> new AddWatchRequest();
            case OpCode.CHECK_WATCHES -> new CheckWatchesRequest();
            case OpCode.REMOVE_WATCHES -> new RemoveWatchesRequest();
            case OpCode.SET_WATCHES -> new SetWatches();
            case OpCode.SET_WATCHES2 -> new SetWatches2();
            case OpCode.AUTH -> new AuthPacket();
            case OpCode.SASL -> new GetSASLRequest();
            default -> null;
        };
    }

    /// Returns the body of a request that has a single operation.
    public @Nullable Record body() {
        return operations.getFirst().body();
    }
}
