package io.althing.platform.grpc;

import com.google.protobuf.Descriptors.Descriptor;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/// A path of HTTP/1.1 that calls a gRPC method with messages in JSON.
///
/// @param path such as `/v3/kv/put`. Its first part belongs to such routes alone: no
///     [io.althing.platform.endpoint.HttpRoute] may have it
/// @param method takes and returns messages as their bytes
/// @param request describes the message that the method takes
/// @param response describes the message that it returns
/// @param isStrict whether unknown fields, values of enums and query parameters are refused rather
///     than ignored
public record JsonRoute(
        String path,
        MethodDescriptor<byte[], byte[]> method,
        Descriptor request,
        Descriptor response,
        boolean isStrict) {
    /// Returns a strict route.
    ///
    /// @param service full name of the gRPC service, with its package
    /// @param call name of the method in the service
    public static JsonRoute of(
            String path, String service, String call, MethodType type, Descriptor request, Descriptor response) {
        return new JsonRoute(
                path, method(MethodDescriptor.generateFullMethodName(service, call), type), request, response, true);
    }

    /// Returns this route for a protocol whose clients expect that unknown names are ignored.
    public JsonRoute lenient() {
        return new JsonRoute(path, method, request, response, false);
    }

    /// Describes a method that takes and returns messages as their bytes.
    ///
    /// @param name with the service, such as `etcdserverpb.KV/Range`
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
