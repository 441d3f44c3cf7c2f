package io.althing.server.proxy;

import io.althing.node.transport.NettyChannels;
import io.althing.platform.endpoint.ClientRoute;
import io.althing.platform.endpoint.ServerAddress;
import io.althing.server.limit.InboundBudget;
import io.althing.server.proxy.TrustedProxies.Forwarder;
import io.grpc.Attributes;
import io.grpc.ForwardingServerCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.netty.channel.Channel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Puts the real client into the attributes of gRPC connections and calls. As an interceptor, it
/// must run before all others.
public final class ForwardedCallInterceptor implements ServerInterceptor {
    private static final Attributes.Key<Forwarder> FORWARDER = Attributes.Key.create("althing-forwarder");

    /// Returns the attributes of a new gRPC connection, with what is known about its proxy.
    public static Attributes describe(Attributes connection, Channel channel) {
        var described = connection.toBuilder();
        if (NettyChannels.isProxied(channel)) {
            described
                    .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, NettyChannels.clientAddress(channel))
                    .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, NettyChannels.localAddress(channel))
                    .set(ClientRoute.PROXY_SCHEME, "");
        }
        if (TrustedProxies.forwarderOf(channel) instanceof Forwarder proxy) {
            described.set(FORWARDER, proxy).set(InboundBudget.CLIENT_OF_CALL, headers -> client(headers, proxy));
        }
        return described.build();
    }

    private static InetSocketAddress client(Metadata headers, Forwarder proxy) {
        try {
            return client(parse(headers, proxy), proxy);
        } catch (IllegalArgumentException _) {
            // The interceptor refuses this call.
            return proxy.address();
        }
    }

    private static InetSocketAddress client(ForwardedHeaders forwarded, Forwarder proxy) {
        return forwarded.client() instanceof InetAddress client ? new InetSocketAddress(client, 0) : proxy.address();
    }

    private static ForwardedHeaders parse(Metadata headers, Forwarder proxy) {
        return ForwardedHeaders.parse(name -> values(headers, name), proxy.proxies());
    }

    private static List<String> values(Metadata headers, String name) {
        List<String> values = new ArrayList<>();
        if (headers.getAll(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER)) instanceof Iterable<String> all) {
            all.forEach(values::add);
        }
        return values;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Forwarder proxy = call.getAttributes().get(FORWARDER);
        if (proxy == null || ForwardedHeaders.NAMES.stream().noneMatch(headers.keys()::contains)) {
            return next.startCall(call, headers);
        }
        ForwardedHeaders forwarded;
        try {
            forwarded = parse(headers, proxy);
        } catch (IllegalArgumentException e) {
            call.close(Status.INVALID_ARGUMENT.withDescription(e.getMessage()), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        ServerAddress dialled = forwarded.dialled("", Objects.requireNonNullElse(call.getAuthority(), ""));
        Attributes attributes = call.getAttributes().toBuilder()
                .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, client(forwarded, proxy))
                .set(ClientRoute.PROXY_SCHEME, forwarded.scheme())
                .build();
        return next.startCall(
                new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
                    @Override
                    public Attributes getAttributes() {
                        return attributes;
                    }

                    @Override
                    public @Nullable String getAuthority() {
                        return dialled == null ? super.getAuthority() : dialled.authority();
                    }
                },
                headers);
    }
}
