package io.althing.platform.grpc;

import io.althing.node.condition.Warmth;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;

/// Adds a trailer to the responses of a member that warms up or stops. The SDK then switches to
/// another member if it can reach one. Other clients ignore the trailer.
public record AvoidHintInterceptor(Warmth warmth) implements ServerInterceptor {
    private static final Metadata.Key<String> AVOID =
            Metadata.Key.of("althing-avoid", Metadata.ASCII_STRING_MARSHALLER);

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Warmth.State state = warmth.state();
        if (!state.isAvoided()) {
            return next.startCall(call, headers);
        }
        return next.startCall(
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void close(Status status, Metadata trailers) {
                        trailers.put(AVOID, state.label());
                        super.close(status, trailers);
                    }
                },
                headers);
    }
}
