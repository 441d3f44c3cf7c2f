package io.althing.protocol.dns;

import io.althing.node.transport.Channels;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.xbill.DNS.Header;

/// Queries over TCP. A client may send several before it has the first response (RFC 7766).
/// Its connection is closed if a message is shorter than a header, or too many queries wait.
final class TcpHandler extends SimpleChannelInboundHandler<ByteBuf> {
    private final DnsQueries queries;

    TcpHandler(DnsQueries queries) {
        this.queries = queries;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf query) {
        // The decoder goes on with the bytes that it has after a close.
        if (!context.channel().isOpen()) {
            return;
        }
        InetAddress source = context.channel().remoteAddress() instanceof InetSocketAddress remote
                ? remote.getAddress()
                : InetAddress.getLoopbackAddress();
        // A stream of zeros is an empty message for each two bytes, which would fill the queue of all clients.
        if (query.readableBytes() < Header.LENGTH
                || !queries.receive(
                        query, source, false, response -> Channels.logFailure(context.writeAndFlush(response)))) {
            Channels.close(context);
        }
    }
}
