package io.althing.platform.address;

import io.althing.platform.endpoint.ClientRoute;
import io.althing.platform.endpoint.ForwardedRoute;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

/// Makes the [ClientRoute] of a call available to the handlers of a gRPC service. It says from
/// which address and under which name the client has reached this member. This also works for a
/// call that has come through the JSON gateway.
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
