package io.althing.server.tls;

import io.althing.node.environment.Peer;
import io.althing.node.transport.PeerTls;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import javax.net.ssl.SSLException;

/// TLS for the connections between members. If trusted authorities are configured, each side
/// verifies the other's certificate.
public final class NettyPeerTls implements PeerTls, AutoCloseable {
    private static final Duration HANDSHAKE_MAX = Duration.ofSeconds(5);

    private final TlsResources resources;

    private NettyPeerTls(TlsResources tlsResources) {
        this.resources = tlsResources;
    }

    /// Loads the certificates.
    ///
    /// @param name the member's name, which is used in thread names
    /// @throws IOException if a file is not usable; the message has the file name and the reason
    public static NettyPeerTls open(TlsOptions options, String name) throws IOException {
        return new NettyPeerTls(TlsResources.open(options, ConnectionKind.PEER, name));
    }

    /// Returns the number of failed handshakes, both incoming and outgoing.
    long refused() {
        return resources.failures().total();
    }

    @Override
    public ChannelHandler accepting() {
        return new TlsHandshakeHandler(resources, HANDSHAKE_MAX);
    }

    /// Returns the TLS handler for an outgoing connection. The handler uses the certificates that
    /// are already loaded, and changed files are reloaded in the background.
    @Override
    public ChannelHandler dialling(Peer.Endpoint endpoint) {
        try {
            resources.tasks().execute(resources.reloader()::reloadIfChanged);
        } catch (RejectedExecutionException _) {
            // The queue is full. Skipping this reload is harmless, because the queued tasks check the files anyway.
        }
        int port = endpoint.address() instanceof InetSocketAddress tcp ? tcp.getPort() : 0;
        SslHandler tls = resources.reloader().latest().dial(endpoint.host(), port, resources.tasks());
        tls.setHandshakeTimeoutMillis(HANDSHAKE_MAX.toMillis());
        return new OutboundHandler(tls, endpoint.toString());
    }

    /// Returns all certificates that are used or trusted now.
    public List<X509Certificate> allCertificates() {
        return resources.reloader().latest().all();
    }

    @Override
    public void close() {
        resources.close();
    }

    /// Inserts the TLS handler before itself, and logs TLS errors. It stays in the pipeline because
    /// with TLS 1.3 the other side rejects our certificate only after the handshake has completed
    /// here.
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
