package io.althing.server.tls;

import io.althing.node.environment.Peer;
import io.althing.node.transport.PeerTls;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.RejectedExecutionException;
import javax.net.ssl.SSLException;

/// TLS between members. Certificates are checked in both directions.
public final class NettyPeerTls implements PeerTls, AutoCloseable {
    private static final Duration HANDSHAKE_MAX = Duration.ofSeconds(5);

    private final TlsResources resources;

    private NettyPeerTls(TlsResources tlsResources) {
        this.resources = tlsResources;
    }

    /// @param name of the member, for its threads
    /// @throws IOException if a file is not usable; the message has its name and the reason
    public static NettyPeerTls open(TlsOptions options, String name) throws IOException {
        return new NettyPeerTls(TlsResources.open(options, ConnectionKind.PEER, name));
    }

    /// The number of failed handshakes, in either direction.
    long refused() {
        return resources.failures().total();
    }

    @Override
    public ChannelHandler accepting() {
        return new TlsHandshakeHandler(resources, HANDSHAKE_MAX);
    }

    /// Uses the current certificates, and checks for changed files in the background.
    @Override
    public ChannelHandler dialling(Peer.Endpoint endpoint) {
        try {
            resources.tasks().execute(resources.reloader()::reloadIfChanged);
        } catch (RejectedExecutionException _) {
            // The queue is full, and each waiting task checks the files anyway.
        }
        int port = endpoint.address() instanceof InetSocketAddress tcp ? tcp.getPort() : 0;
        SslHandler tls = resources.reloader().latest().dial(endpoint.host(), port, resources.tasks());
        tls.setHandshakeTimeoutMillis(HANDSHAKE_MAX.toMillis());
        return new OutboundHandler(tls, endpoint.toString());
    }

    /// When the current certificates expire.
    public Instant certificatesEnd() {
        return resources.reloader().latest().end();
    }

    @Override
    public void close() {
        resources.close();
    }

    /// Inserts TLS in front of itself and reports its result. In TLS 1.3 the other side refuses our
    /// certificate only after the handshake.
    private final class OutboundHandler extends ChannelInboundHandlerAdapter {
        private final SslHandler tls;
        private final String other;
        private boolean isConnected;

        OutboundHandler(SslHandler tls, String other) {
            this.tls = tls;
            this.other = other;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            context.pipeline().addBefore(context.name(), null, tls);
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            isConnected = true;
            context.fireChannelActive();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (isConnected && cause.getCause() instanceof SSLException) {
                resources.failures().log(other, cause.getCause());
            }
            context.fireExceptionCaught(cause);
        }
    }
}
