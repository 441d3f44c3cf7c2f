package io.althing.server.listener;

import io.althing.node.transport.Channels;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The first handler of a connection on a port where TLS is optional. It adds a TLS handler if the
/// client starts with a handshake.
final class TlsDetector extends ByteToMessageDecoder {
    private static final byte HANDSHAKE = 22;

    private final Supplier<ChannelHandler> handshakes;
    private final Function<Boolean, ConnectionStart> starts;
    private @Nullable Future<?> timeout;

    /// Creates the detector for one connection.
    ///
    /// @param starts creates the next handler; its argument says whether the connection uses TLS
    TlsDetector(Supplier<ChannelHandler> handshakes, Function<Boolean, ConnectionStart> starts) {
        this.handshakes = handshakes;
        this.starts = starts;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        timeout = context.executor()
                .schedule(() -> Channels.close(context), ConnectionStart.SILENCE_SECONDS_MAX, TimeUnit.SECONDS);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        boolean isEncrypted = in.getByte(in.readerIndex()) == HANDSHAKE;
        if (isEncrypted) {
            context.pipeline().addLast(handshakes.get());
        }
        context.pipeline().addLast(starts.apply(isEncrypted));
        context.fireChannelActive();
        // Removing this decoder passes the buffered bytes to the next handler.
        context.pipeline().remove(this);
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
        if (timeout != null) {
            timeout.cancel(false);
        }
    }
}
