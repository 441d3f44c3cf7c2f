package io.althing.protocol.zookeeper.wire;

import java.io.IOException;
import java.util.List;
import org.apache.jute.OutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.ErrorResponse;
import org.apache.zookeeper.proto.MultiHeader;
import org.jspecify.annotations.Nullable;

/// The result of a request: its error code and its body. The xid and zxid are added when it is
/// encoded.
///
/// @param error a ZooKeeper error code, or 0 for success
/// @param body writes the body; null if the response has no body
public record Response(int error, @Nullable Body body) {
    public static final Response EMPTY = new Response(ErrorCode.OK, null);

    /// Writes the records of a response.
    @FunctionalInterface
    public interface Body {
        void write(OutputArchive out) throws IOException;
    }

    /// The result of one operation of a `multi` or `multiRead`.
    ///
    /// @param type a constant of [OpCode], which is [OpCode#ERROR] if the operation failed
    /// @param record the result, or null if the operation returns nothing
    public record Part(int type, @Nullable Record record) {
        public static Part failed(int error) {
            return new Part(OpCode.ERROR, new ErrorResponse(error));
        }
    }

    public static Response of(Record record) {
        return new Response(ErrorCode.OK, out -> record.serialize(out, "response"));
    }

    public static Response failed(int error) {
        return new Response(error, null);
    }

    public static Response of(List<Part> parts) {
        return new Response(ErrorCode.OK, out -> {
            for (Part part : parts) {
                int error = part.record instanceof ErrorResponse failure ? failure.getErr() : ErrorCode.OK;
                new MultiHeader(part.type, false, error).serialize(out, "header");
                if (part.record != null) {
                    part.record.serialize(out, "response");
                }
            }
            new MultiHeader(OpCode.ERROR, true, -1).serialize(out, "header");
        });
    }
}
