package io.althing.protocol.nacos.wire;

import com.google.protobuf.ByteString;
import java.util.Map;

/// The envelope of all messages of Nacos' gRPC services. It corresponds to `Payload` in
/// `nacos_grpc_service.proto`.
///
/// @param type the simple name of the class in Nacos' API that the body encodes
/// @param clientIp the address that the client reports for itself; empty in messages from the
///     server
/// @param body the request or response as JSON
public record Payload(String type, String clientIp, Map<String, String> headers, ByteString body) {
    public Payload {
        headers = Map.copyOf(headers);
    }
}
