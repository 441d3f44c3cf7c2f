package io.althing.platform.usage;

import io.althing.node.transport.Channels;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;

/// A Netty handler that charges a connection's bytes, in both directions, to its [ClientMeter]. Put
/// it in front of the protocol's codecs.
public final class ByteCounter extends ChannelDuplexHandler {
    private final ClientMeter meter;

    public ByteCounter(ClientMeter meter) {
        this.meter = meter;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        count(message);
        context.fireChannelRead(message);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        count(message);
        Channels.write(context, message, promise);
    }

    private void count(Object message) {
        if (message instanceof ByteBuf bytes) {
            meter.transferred(bytes.readableBytes());
        }
    }
}
