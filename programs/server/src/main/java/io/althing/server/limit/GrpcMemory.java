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

/// Counts what a connection with gRPC holds besides its socket: open calls, and messages that wait for
/// the client to open a window of HTTP/2. The last handler, where gRPC passes its messages in.
public final class GrpcMemory extends ChannelOutboundHandlerAdapter {
    /// Estimates of the objects of a call, and of those around a message.
    private static final int CALL_BYTES = 3 << 10;

    private static final int MESSAGE_BYTES = 256;

    private record Written(ChannelPromise promise, long bytes) {}

    private final FlowControl flow;
    private final ArrayDeque<Written> unflushed = new ArrayDeque<>(2);

    private GrpcMemory(FlowControl flow) {
        this.flow = flow;
    }

    /// Begins to count for a connection that has turned out to speak HTTP/2.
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

    /// Most messages leave with the flush that gRPC makes after some writes. Only the others are counted.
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
