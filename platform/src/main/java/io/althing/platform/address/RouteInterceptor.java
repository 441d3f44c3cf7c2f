package io.althing.platform.address;

import io.althing.platform.endpoint.ClientRoute;
import io.althing.platform.endpoint.ForwardedRoute;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

/// Gives the handlers of a gRPC service the route of their client, also if the call has come
/// through the JSON gateway.
public final class RouteInterceptor implements ServerInterceptor {
    private static final Context.Key<ClientRoute> ROUTE = Context.keyWithDefault("client-route", ClientRoute.ANY);

    /// Returns the route of the call that the current thread handles. Call this in the handler
    /// itself, not in its callbacks.
    public static ClientRoute current() {
        return ROUTE.get();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return Contexts.interceptCall(
                Context.current().withValue(ROUTE, ForwardedRoute.of(call, headers)), call, headers, next);
    }
}
