package io.althing.platform.endpoint;

import io.althing.node.transport.NettyChannels;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerCall;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Describes how a client has reached this member. A protocol passes it to `Addresses`, which
/// chooses addresses that work from where the client is.
///
/// @param client the client's address; null if it is not known
/// @param local the address at which the connection arrived; null for a Unix socket
/// @param dialled the address that the client says it has dialled; null if it does not say. The
///     client can forge it, so it may only affect the responses to that client
/// @param isProxied whether a trusted proxy has forwarded the connection or the request
public record ClientRoute(
        @Nullable InetAddress client,
        @Nullable InetSocketAddress local,
        @Nullable ServerAddress dialled,
        boolean isProxied) {
    /// Stands for any client, for addresses that are stored or that all clients share.
    public static final ClientRoute ANY = new ClientRoute(null, null, null, false);

    /// The headers in which the server passes on what a trusted proxy has said about an HTTP
    /// request. It removes them from all other requests, and always sets the scheme.
    public static final String FORWARDED_SCHEME = "x-forwarded-proto";

    public static final String FORWARDED_HOST = "x-forwarded-host";
    public static final String FORWARDED_PREFIX = "x-forwarded-prefix";

    /// The attribute of a gRPC call that comes through a trusted proxy. It holds the scheme with which
    /// the client has called the proxy, or an empty string if the proxy does not say.
    public static final Attributes.Key<String> PROXY_SCHEME = Attributes.Key.create("althing-proxy-scheme");

    public ClientRoute {
        // A program on the member's machine can dial a wildcard, but must not get it back.
        dialled = dialled == null || ServerAddress.isWildcard(dialled.host()) ? null : dialled;
    }

    /// Returns the route of a TCP connection.
    public static ClientRoute of(Channel channel) {
        InetSocketAddress local = tcp(NettyChannels.localAddress(channel));
        boolean isProxied = NettyChannels.isProxied(channel);
        return new ClientRoute(
                host(NettyChannels.remoteAddress(channel)),
                local,
                isProxied && local != null ? ServerAddress.of(local) : null,
                isProxied);
    }

    /// Returns the route of an HTTP request.
    public static ClientRoute of(Channel channel, HttpRequest request) {
        ClientRoute connection = of(channel);
        String host = request.headers().get(HttpHeaderNames.HOST, "");
        String forwarded = request.headers().get(FORWARDED_SCHEME);
        // By default, nginx sends HTTP/1.0 with the name of its `upstream` block, which no client can resolve.
        if (request.protocolVersion().equals(HttpVersion.HTTP_1_0)
                && host.matches("[\\w-]+")
                && !request.headers().contains(FORWARDED_HOST)) {
            return connection;
        }
        String scheme = channel.pipeline().get(SslHandler.class) == null ? "http" : "https";
        ServerAddress dialled = ServerAddress.ofAuthority(forwarded == null ? scheme : forwarded, host);
        return new ClientRoute(
                connection.client,
                connection.local,
                dialled == null ? null : dialled.withPath(request.headers().get(FORWARDED_PREFIX, "")),
                connection.isProxied || forwarded != null);
    }

    /// Returns the route of a gRPC call.
    public static ClientRoute of(ServerCall<?, ?> call) {
        InetSocketAddress local = tcp(call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR));
        String authority = Objects.requireNonNullElse(call.getAuthority(), "");
        // Some clients send a made-up authority, or the name in the certificate. Those have no port.
        boolean isAddress = local != null && authority.lastIndexOf(':') > authority.lastIndexOf(']');
        String scheme = call.getAttributes().get(PROXY_SCHEME);
        return new ClientRoute(
                host(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)),
                local,
                isAddress ? ServerAddress.ofAuthority(Objects.requireNonNullElse(scheme, ""), authority) : null,
                scheme != null);
    }

    private static @Nullable InetSocketAddress tcp(@Nullable SocketAddress address) {
        return address instanceof InetSocketAddress tcp ? tcp : null;
    }

    private static @Nullable InetAddress host(@Nullable SocketAddress address) {
        return address instanceof InetSocketAddress tcp ? tcp.getAddress() : null;
    }

    /// Returns whether the client is known to be on another machine, or in another container.
    public boolean isRemote() {
        return client != null && !client.isLoopbackAddress();
    }
}
