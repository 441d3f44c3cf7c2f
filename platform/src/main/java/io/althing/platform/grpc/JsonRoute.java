package io.althing.platform.grpc;

import com.google.protobuf.Descriptors.Descriptor;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/// Maps an HTTP/1.1 path to a gRPC method, whose messages are then exchanged as JSON.
///
/// @param path a path such as `/v3/kv/put`. Its first segment is reserved for JSON routes: no
///     [io.althing.platform.endpoint.HttpRoute] may begin with it
/// @param method the gRPC method, with its messages as serialized bytes
/// @param request the protobuf type of the request
/// @param response the protobuf type of the response
/// @param isStrict whether unknown fields, enum values and query parameters are refused rather than
///     ignored
public record JsonRoute(
        String path,
        MethodDescriptor<byte[], byte[]> method,
        Descriptor request,
        Descriptor response,
        boolean isStrict) {
    /// Creates a strict route, which refuses unknown fields.
    ///
    /// @param service the full name of the gRPC service, with its package
    /// @param call the name of the method in the service
    public static JsonRoute of(
            String path, String service, String call, MethodType type, Descriptor request, Descriptor response) {
        return new JsonRoute(
                path, method(MethodDescriptor.generateFullMethodName(service, call), type), request, response, true);
    }

    /// Returns a copy of this route that ignores unknown fields and query parameters, for protocols
    /// whose clients expect that.
    public JsonRoute lenient() {
        return new JsonRoute(path, method, request, response, false);
    }

    /// Creates the descriptor of a gRPC method that exchanges its messages as serialized bytes.
    ///
    /// @param name the full name of the method, such as `etcdserverpb.KV/Range`
    public static MethodDescriptor<byte[], byte[]> method(String name, MethodType type) {
        return MethodDescriptor.<byte[], byte[]>newBuilder()
                .setFullMethodName(name)
                .setType(type)
                .setRequestMarshaller(new ByteMarshaller())
                .setResponseMarshaller(new ByteMarshaller())
                .build();
    }

    public boolean isStream() {
        return !method.getType().serverSendsOneMessage();
    }

    private static final class ByteMarshaller implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException("a message from this process cannot be read", e);
            }
        }
    }
}
