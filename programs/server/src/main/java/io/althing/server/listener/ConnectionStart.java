package io.althing.server.listener;

import io.althing.node.transport.Channels;
import io.althing.node.transport.NettyChannels;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.usage.ClientMeter;
import io.althing.server.tls.ClientTls;
import io.althing.store.data.Limit;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Begins a connection of a protocol: installs the protocol's handlers once the client can be talked
/// to, and closes the connection if the client then sends nothing.
final class ConnectionStart extends ChannelInboundHandlerAdapter {
    @Limit(of = "time until the first byte of a connection", unit = Limit.Unit.SECONDS, beyond = "it is closed")
    static final long SILENCE_SECONDS_MAX = 10;

    private final Function<ClientConnection, List<ChannelHandler>> handlers;
    private final boolean isEncrypted;
    private final boolean isCertificateLogin;
    private final ClientMeter meter;
    private @Nullable ScheduledFuture<?> timeout;

    /// Completes when the client can be talked to.
    final CompletableFuture<Boolean> isStarted = new CompletableFuture<>();

    /// @param isEncrypted whether a handler for TLS is in front
    /// @param isCertificateLogin whether a client's certificate is a login
    ConnectionStart(
            Function<ClientConnection, List<ChannelHandler>> handlers,
            boolean isEncrypted,
            boolean isCertificateLogin,
            ClientMeter meter) {
        this.meter = meter;
        this.handlers = handlers;
        this.isEncrypted = isEncrypted;
        this.isCertificateLogin = isCertificateLogin;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (!isEncrypted) {
            begin(context, "");
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
            begin(context, isCertificateLogin ? ClientTls.commonName(context.pipeline()) : "");
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    private void begin(ChannelHandlerContext context, String certificateUser) {
        isStarted.complete(true);
        InetSocketAddress remote = NettyChannels.remoteAddress(context.channel());
        if (remote == null) {
            return;
        }
        timeout = context.executor().schedule(() -> Channels.close(context), SILENCE_SECONDS_MAX, TimeUnit.SECONDS);
        ChannelPipeline pipeline = context.pipeline();
        handlers.apply(new ClientConnection(remote.getAddress().getHostAddress(), certificateUser, meter))
                .forEach(pipeline::addLast);
        pipeline.addLast(new FailureHandler());
        context.fireChannelActive();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        context.fireChannelRead(message);
        context.pipeline().remove(this);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        if (timeout != null) {
            timeout.cancel(false);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Channels.close(context);
    }

    /// Closes the connection at an exception that the protocol's handler does not catch.
    private static final class FailureHandler extends ChannelInboundHandlerAdapter {
        private static final System.Logger LOG = System.getLogger(ConnectionStart.class.getName());

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            LOG.log(System.Logger.Level.DEBUG, "event=connection_failed client=" + context.channel(), cause);
            Channels.close(context);
        }
    }
}
