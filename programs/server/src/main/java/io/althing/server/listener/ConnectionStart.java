package io.althing.server.listener;

import io.althing.node.transport.Channels;
import io.althing.node.transport.NettyChannels;
import io.althing.platform.endpoint.CertificateUser;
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

/// Initialises a connection to a protocol's own port. It installs the protocol's handlers once the
/// connection is active and any TLS handshake has succeeded. It closes the connection if the client
/// then sends nothing for ten seconds.
final class ConnectionStart extends ChannelInboundHandlerAdapter {
    @Limit(
            of = "time until the first byte of a connection",
            per = Limit.Per.CONNECTION,
            unit = Limit.Unit.SECONDS,
            beyond = "it is closed")
    static final long SILENCE_SECONDS_MAX = 10;

    private final Function<ClientConnection, List<ChannelHandler>> handlers;
    private final boolean isEncrypted;
    private final boolean isCertificateLogin;
    private final ClientMeter meter;
    private @Nullable ScheduledFuture<?> timeout;

    /// Completes with true when the connection is ready for the protocol, and with false if an
    /// encrypted connection closes before that.
    final CompletableFuture<Boolean> isStarted = new CompletableFuture<>();

    /// Creates the handler for one connection.
    ///
    /// @param isEncrypted whether a TLS handler comes before this handler in the pipeline
    /// @param isCertificateLogin whether a client's certificate logs the client in as the user that
    ///     it names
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
            begin(context, CertificateUser.NONE);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
            begin(context, isCertificateLogin ? ClientTls.userOf(context.pipeline()) : CertificateUser.NONE);
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    private void begin(ChannelHandlerContext context, CertificateUser certificateUser) {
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

    /// Closes the connection on any exception that the protocol's handlers do not catch.
    private static final class FailureHandler extends ChannelInboundHandlerAdapter {
        private static final System.Logger LOG = System.getLogger(ConnectionStart.class.getName());

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            LOG.log(System.Logger.Level.DEBUG, "event=connection_failed client=" + context.channel(), cause);
            Channels.close(context);
        }
    }
}
