package io.althing.protocol.rocketmq.client;

import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.protocol.rocketmq.wire.ResourceNames;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.Objects;

/// What the headers of a request say about its client; empty texts for what is missing.
///
/// @param certificateUser the user that the certificate of the connection names
record CallHeaders(String clientId, String authorization, String dateTime, String certificateUser) {
    private static final Context.Key<CallHeaders> CURRENT = Context.key("rocketmq-headers");
    private static final Metadata.Key<String> CLIENT_ID = key("x-mq-client-id");
    private static final Metadata.Key<String> AUTHORIZATION = key("authorization");
    private static final Metadata.Key<String> DATE_TIME = key("x-mq-date-time");
    private static final Metadata.Key<String> NAMESPACE = key("x-mq-namespace");

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    /// Those of the request that the current thread handles. To be called within the handler itself.
    static CallHeaders current() {
        return Objects.requireNonNull(CURRENT.get(), "the interceptor sets them");
    }

    /// Makes [#current] work, and adds the namespace of the header to requests.
    static final class Interceptor implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            var read = new CallHeaders(
                    text(headers.get(CLIENT_ID)),
                    text(headers.get(AUTHORIZATION)),
                    text(headers.get(DATE_TIME)),
                    text(call.getAttributes().get(AuthenticationInterceptor.CERTIFICATE_USER)));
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

        private static String text(@org.jspecify.annotations.Nullable String value) {
            return Objects.requireNonNullElse(value, "");
        }
    }
}
