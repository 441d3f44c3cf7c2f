package io.althing.server.limit;

import io.netty.buffer.ByteBufHolder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2Stream;

/// Counts what a connection with gRPC holds besides its socket: open calls, and messages that wait for
/// the client to open a window of HTTP/2. The last handler, where gRPC passes its messages in.
public final class GrpcMemory extends ChannelOutboundHandlerAdapter {
    /// Estimates of the objects of a call, and of those around a message.
    private static final int CALL_BYTES = 3 << 10;

    private static final int MESSAGE_BYTES = 256;

    private final FlowControl flow;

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
            long bytes = (long) frame.content().capacity() + MESSAGE_BYTES;
            flow.queued(bytes);
            context.write(message, promise.unvoid().addListener(_ -> flow.queued(-bytes)));
        } else {
            context.write(message, promise);
        }
    }
}
