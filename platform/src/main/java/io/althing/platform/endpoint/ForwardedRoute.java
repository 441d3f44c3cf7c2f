package io.althing.platform.endpoint;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.inprocess.InProcessSocketAddress;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.Objects;

/// Passes the [ClientRoute] of an HTTP client, which says how it has reached this member, from the
/// JSON gateway to the gRPC service. The gateway calls the service inside this process, so the
/// service could not see the client's addresses otherwise.
public final class ForwardedRoute implements ClientInterceptor {
    private static final Context.Key<ClientRoute> OF_REQUEST = Context.keyWithDefault("http-route", ClientRoute.ANY);
    private static final Metadata.Key<String> HEADER =
            Metadata.Key.of("althing-forwarded-route", Metadata.ASCII_STRING_MARSHALLER);

    /// Runs a task whose calls of the gateway are made for a client with this route.
    public static void run(ClientRoute route, Runnable task) {
        Context.current().withValue(OF_REQUEST, route).run(task);
    }

    /// Returns the route of a call's client. The header counts only on calls of the gateway.
    public static ClientRoute of(ServerCall<?, ?> call, Metadata headers) {
        if (!(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InProcessSocketAddress)) {
            return ClientRoute.of(call);
        }
        String[] parts = Objects.requireNonNullElse(headers.get(HEADER), ",,,").split(",", -1);
        ServerAddress local = ServerAddress.ofAuthority("", parts[1]);
        return new ClientRoute(
                NetUtil.createInetAddressFromIpAddressString(parts[0]),
                local == null
                        ? null
                        : new InetSocketAddress(
                                NetUtil.createInetAddressFromIpAddressString(local.host()), local.port()),
                ServerAddress.ofUrl(parts[2]),
                Boolean.parseBoolean(parts[3]));
    }

    private static String encode(ClientRoute route) {
        return String.join(
                ",",
                route.client() == null ? "" : NetUtil.toAddressString(route.client()),
                route.local() == null ? "" : ServerAddress.of(route.local()).authority(),
                route.dialled() == null ? "" : route.dialled().origin(),
                Boolean.toString(route.isProxied()));
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        String route = encode(OF_REQUEST.get());
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                headers.discardAll(HEADER);
                headers.put(HEADER, route);
                super.start(listener, headers);
            }
        };
    }
}
