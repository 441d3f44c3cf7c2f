package io.althing.server.limit;

import io.althing.node.transport.Channels;
import io.althing.store.data.Limit;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Closes a connection whose request takes too long to arrive. An idle timeout cannot do this,
/// because a client that sends one byte at a time is never idle. Install this handler before the
/// HTTP codec.
public final class RequestDeadline extends ChannelInboundHandlerAdapter {
    @Limit(
            of = "time in which an HTTP request must arrive",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.SECONDS,
            beyond = "the connection is closed")
    static final long SECONDS_MAX = 30;

    private @Nullable ScheduledFuture<?> deadline;

    /// Cancels the deadline of the current request. The next received byte starts the deadline of
    /// the next request.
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
