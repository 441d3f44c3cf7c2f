package io.althing.protocol.redis.connection;

import io.althing.node.transport.Channels;
import io.althing.platform.concurrent.Background;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.TimeUnit;

/// Gives the connections of a stopping member time for their last replies: clients repeat unanswered commands.
/// The client closes first, because closing a socket with unread input sends a reset (RFC 9112, section 9.6).
final class LingeringClose extends ChannelOutboundHandlerAdapter {
    /// Less than the time for which a stopping server waits for its connections.
    private static final long LINGER_MILLIS = 450;

    private final RedisEnvironment environment;

    LingeringClose(RedisEnvironment environment) {
        this.environment = environment;
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        if (!environment.isDraining) {
            Channels.logFailure(context.close(promise));
            return;
        }
        Runnable close = () -> Channels.close(context);
        var timer = Background.schedule(context.executor(), close, LINGER_MILLIS, TimeUnit.MILLISECONDS);
        context.channel().closeFuture().addListener(_ -> {
            timer.cancel(false);
            promise.trySuccess();
        });
    }

    /// Ends the output after all replies, and closes the connection.
    static void finish(Channel channel) {
        var written = channel.writeAndFlush(Unpooled.EMPTY_BUFFER);
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        (tls == null ? written : tls.closeOutbound()).addListener(_ -> {
            Channels.logFailure(((DuplexChannel) channel).shutdownOutput());
            Channels.close(channel);
        });
    }
}
