package io.althing.protocol.etcd;

import io.althing.platform.grpc.GrpcErrors;
import io.althing.protocol.etcd.message.EtcdErrors;
import io.grpc.InternalMetadata;
import io.grpc.InternalMetadata.TrustedAsciiMarshaller;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/// Refuses calls whose header `client-api-version` is not UTF-8, as etcd does.
final class ClientVersionInterceptor implements ServerInterceptor {
    /// Keeps the raw bytes: gRPC's public marshaller decodes them as ASCII and loses all others.
    private static final TrustedAsciiMarshaller<byte[]> RAW_BYTES = new TrustedAsciiMarshaller<>() {
        @Override
        public byte[] toAsciiString(byte[] value) {
            return value;
        }

        @Override
        public byte[] parseAsciiString(byte[] serialized) {
            return serialized;
        }
    };

    static final Metadata.Key<byte[]> KEY = InternalMetadata.keyOf("client-api-version", RAW_BYTES);

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        byte[] version = headers.get(KEY);
        if (version == null || isUtf8(version)) {
            return next.startCall(call, headers);
        }
        call.close(GrpcErrors.status(EtcdErrors.invalidClientApiVersion()), new Metadata());
        return new ServerCall.Listener<>() {};
    }

    private static boolean isUtf8(byte[] text) {
        boolean isAscii = true;
        for (byte each : text) {
            isAscii &= each >= 0;
        }
        return isAscii || isDecodable(text);
    }

    private static boolean isDecodable(byte[] text) {
        try {
            StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(text));
            return true;
        } catch (CharacterCodingException e) {
            return false;
        }
    }
}
