package io.althing.node.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.atomic.LongAdder;

/// The traffic between this member and one peer since the start.
public final class PeerTraffic {
    public final LongAdder sentBytes = new LongAdder();
    public final LongAdder receivedBytes = new LongAdder();

    /// Messages that were dropped because the peer was unreachable or its queue was full.
    public final LongAdder unsent = new LongAdder();

    /// Connections from the peer that were closed because of unreadable data.
    public final LongAdder unreadable = new LongAdder();

    /// Connections to the peer that were established.
    public final LongAdder connected = new LongAdder();

    /// The number of established connections to the peer that were lost, not counting the
    /// connection for snapshots.
    public final LongAdder disconnected = new LongAdder();

    public final LongAdder unsentHeartbeats = new LongAdder();

    PeerTraffic() {}

    /// Counts the bytes received on one connection.
    ChannelHandler counter() {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                if (message instanceof ByteBuf bytes) {
                    receivedBytes.add(bytes.readableBytes());
                }
                context.fireChannelRead(message);
            }
        };
    }
}
