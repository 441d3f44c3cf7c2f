package io.althing.server.limit;

import io.althing.node.transport.Channels;
import io.althing.store.data.Limit;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Closes a connection whose request takes too long to arrive. A client that sends byte by byte is
/// never idle. Stands in front of the HTTP codec.
public final class RequestDeadline extends ChannelInboundHandlerAdapter {
    @Limit(
            of = "time in which an HTTP request must arrive",
            unit = Limit.Unit.SECONDS,
            beyond = "the connection is closed")
    static final long SECONDS_MAX = 30;

    private @Nullable ScheduledFuture<?> deadline;

    /// Ends the time of the current request; the next byte begins that of the next one.
    public void cancel() {
        if (deadline != null) {
            deadline.cancel(false);
            deadline = null;
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (deadline == null) {
            deadline = context.executor().schedule(() -> Channels.close(context), SECONDS_MAX, TimeUnit.SECONDS);
        }
        context.fireChannelRead(message);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        cancel();
        context.fireChannelInactive();
    }
}
