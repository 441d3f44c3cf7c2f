package io.althing.protocol.rocketmq.client;

import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.endpoint.CertificateUser;
import io.althing.protocol.rocketmq.wire.ResourceNames;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.net.SocketAddress;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The headers of a gRPC request that identify its client. A missing value is an empty string.
///
/// @param library the language and the version of the client
/// @param certificateUser the user named in the certificate of the connection
/// @param address the client's address; null if the transport has none
record CallHeaders(
        String clientId,
        String authorization,
        String dateTime,
        String library,
        CertificateUser certificateUser,
        @Nullable SocketAddress address) {
    private static final Context.Key<CallHeaders> CURRENT = Context.key("rocketmq-headers");
    private static final Metadata.Key<String> CLIENT_ID = key("x-mq-client-id");
    private static final Metadata.Key<String> AUTHORIZATION = key("authorization");
    private static final Metadata.Key<String> DATE_TIME = key("x-mq-date-time");
    private static final Metadata.Key<String> LANGUAGE = key("x-mq-language");
    private static final Metadata.Key<String> VERSION = key("x-mq-client-version");
    private static final Metadata.Key<String> NAMESPACE = key("x-mq-namespace");

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    /// Returns the headers of the request that the current thread is handling. Call this in the
    /// handler itself, not in its callbacks.
    static CallHeaders current() {
        return Objects.requireNonNull(CURRENT.get(), "the interceptor sets them");
    }

    /// Stores the headers of each call for [#current], and applies the namespace header to the
    /// topics and groups in its requests.
    static final class Interceptor implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            var read = new CallHeaders(
                    text(headers.get(CLIENT_ID)),
                    text(headers.get(AUTHORIZATION)),
                    text(headers.get(DATE_TIME)),
                    ("RocketMQ " + text(headers.get(LANGUAGE)) + " " + text(headers.get(VERSION))).strip(),
                    Objects.requireNonNullElse(
                            call.getAttributes().get(AuthenticationInterceptor.CERTIFICATE_USER), CertificateUser.NONE),
                    call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
            var listener = Contexts.interceptCall(Context.current().withValue(CURRENT, read), call, headers, next);
            String namespace = text(headers.get(NAMESPACE));
            return namespace.isEmpty()
                    ? listener
                    : new SimpleForwardingServerCallListener<>(listener) {
                        @Override
                        public void onMessage(Q request) {
                            super.onMessage(ResourceNames.withNamespace(request, namespace));
                        }
                    };
        }

        private static String text(@Nullable String value) {
            return Objects.requireNonNullElse(value, "");
        }
    }
}
