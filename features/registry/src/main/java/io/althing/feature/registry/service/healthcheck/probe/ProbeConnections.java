package io.althing.feature.registry.service.healthcheck.probe;

import io.althing.node.transport.Channels;
import io.althing.platform.OutboundConnections;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Opens the TCP connections of health checks. Each run of a check uses a new connection.
final class ProbeConnections {
    private ProbeConnections() {}

    /// Connects, waits until a handler has completed the result, and closes the connection.
    ///
    /// @param handlers the handlers of the connection, in the order in which they receive data
    /// @throws ConnectException if the connection could not be opened
    static CheckResult exchange(
            EventLoopGroup loops,
            InetSocketAddress address,
            Duration timeout,
            CompletableFuture<CheckResult> result,
            List<ChannelHandler> handlers)
            throws IOException, InterruptedException, TimeoutException {
        ChannelFuture connecting = OutboundConnections.connect(loops, address, timeout, channel -> {
            handlers.forEach(channel.pipeline()::addLast);
            channel.pipeline().addLast(new Failures(result));
        });
        connecting.addListener(_ -> {
            if (!connecting.isSuccess()) {
                result.completeExceptionally(connecting.cause());
            }
        });
        try {
            return result.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() instanceof DecoderException decoding && decoding.getCause() != null
                    ? decoding.getCause()
                    : e.getCause();
            String message = cause == null ? e.getMessage() : cause.getMessage();
            throw connecting.isSuccess() ? new IOException(message, e) : new ConnectException(message);
        } finally {
            Channels.close(connecting.channel());
        }
    }

    /// The last handler of the pipeline. It fails the result on an unhandled exception, or when the
    /// connection closes too early.
    private static final class Failures extends ChannelInboundHandlerAdapter {
        private final CompletableFuture<CheckResult> result;

        private Failures(CompletableFuture<CheckResult> result) {
            this.result = result;
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            result.completeExceptionally(cause);
            Channels.close(context);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            result.completeExceptionally(new IOException("the connection was closed without a response"));
        }
    }
}
