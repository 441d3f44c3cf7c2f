package io.althing.server.limit;

import io.althing.node.transport.Channels;
import io.netty.buffer.ByteBufHolder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.ArrayDeque;

/// Counts the memory that a gRPC connection holds in addition to its socket buffer: open calls, and
/// messages that wait for the client's HTTP/2 flow-control window. It is the last handler of the
/// pipeline, where gRPC writes its messages.
public final class GrpcMemory extends ChannelOutboundHandlerAdapter {
    /// The estimated memory overhead of one call. The next constant is that of one message.
    private static final int CALL_BYTES = 3 << 10;

    private static final int MESSAGE_BYTES = 256;

    private record Written(ChannelPromise promise, long bytes) {}

    private final FlowControl flow;
    private final ArrayDeque<Written> unflushed = new ArrayDeque<>(2);

    private GrpcMemory(FlowControl flow) {
        this.flow = flow;
    }

    /// Starts counting the memory of a connection that has been detected as HTTP/2.
    public static void count(Channel channel, Http2Connection connection) {
        FlowControl flow = FlowControl.of(channel);
        channel.pipeline().addLast(new GrpcMemory(flow));
        connection.addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamAdded(Http2Stream stream) {
                flow.hold(CALL_BYTES);
            }

            @Override
            public void onStreamRemoved(Http2Stream stream) {
                flow.hold(-CALL_BYTES);
            }
        });
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof ByteBufHolder frame) {
            var written = new Written(promise.unvoid(), (long) frame.content().capacity() + MESSAGE_BYTES);
            unflushed.add(written);
            Channels.write(context, message, written.promise);
        } else {
            Channels.write(context, message, promise);
        }
    }

    /// Flushes, and then counts the messages that are still unsent. Most messages are sent by the
    /// flush and never need to be counted.
    @Override
    public void flush(ChannelHandlerContext context) {
        context.flush();
        for (Written each = unflushed.poll(); each != null; each = unflushed.poll()) {
            if (!each.promise.isDone()) {
                long bytes = each.bytes;
                flow.queued(bytes);
                each.promise.addListener(_ -> flow.queued(-bytes));
            }
        }
    }
}
