package io.althing.server.listener;

import io.althing.node.environment.Peer;
import io.althing.node.transport.Channels;
import io.althing.node.transport.NettyChannels;
import io.althing.platform.endpoint.CertificateUser;
import io.althing.server.limit.ConnectionLimits;
import io.althing.server.tls.ClientTls;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.http.HttpServerCodec;
import java.io.IOException;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/// A metrics port. It serves the monitoring pages over HTTP/1.1 and gives no access to the data.
record MetricsListener(Channel channel) implements AutoCloseable {
    private static final int BODY_BYTES_MAX = 8 << 10;

    /// Opens the port.
    ///
    /// @param tls the TLS of the client port, or null for plain HTTP; this listener does not close
    ///     it
    static MetricsListener open(
            EventLoopGroup loops,
            Peer.Endpoint endpoint,
            HttpServices services,
            HttpRules httpRules,
            ConnectionLimits connectionLimits,
            @Nullable ClientTls tls)
            throws IOException {
        SocketAddress address = NettyChannels.resolve(endpoint.address());
        ChannelFuture bound = new ServerBootstrap()
                .group(loops)
                .channel(NettyChannels.serverChannelType(address))
                .childHandler(NettyChannels.initializer(accepted -> {
                    if (!connectionLimits.admit(accepted)) {
                        Channels.close(accepted);
                        return;
                    }
                    if (tls != null) {
                        accepted.pipeline().addLast(tls.handshakeHandler());
                    }
                    var handler = new HttpHandler(services, CertificateUser.NONE, () -> false);
                    HttpPipeline.handlers(
                                    accepted,
                                    new HttpServerCodec(),
                                    new RequestAggregator(BODY_BYTES_MAX, ""),
                                    httpRules,
                                    handler)
                            .forEach(accepted.pipeline()::addLast);
                }))
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(
                    "cannot listen for monitors on " + endpoint + ": "
                            + bound.cause().getMessage(),
                    bound.cause());
        }
        return new MetricsListener(bound.channel());
    }

    SocketAddress address() {
        return channel.localAddress();
    }

    @Override
    public void close() {
        channel.close().awaitUninterruptibly();
    }
}
