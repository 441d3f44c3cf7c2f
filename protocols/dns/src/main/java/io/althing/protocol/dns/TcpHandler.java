package io.althing.protocol.dns;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;

/// Queries over TCP. A client may send several before it has the first response (RFC 7766).
final class TcpHandler extends SimpleChannelInboundHandler<ByteBuf> {
    private final DnsQueries queries;

    TcpHandler(DnsQueries queries) {
        this.queries = queries;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf query) {
        // Too many queries wait.
        if (!queries.receive(query, null, context::writeAndFlush)) {
            context.close();
        }
    }
}
