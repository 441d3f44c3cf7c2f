package io.althing.protocol.dns;

import io.althing.node.transport.Channels;
import io.althing.node.transport.NettyChannels;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.xbill.DNS.Header;

/// Receives DNS queries over TCP. A client may send several queries without waiting for responses
/// (RFC 7766). The connection is closed if a message is shorter than a DNS header, or if the queue
/// of queries is full.
final class TcpHandler extends SimpleChannelInboundHandler<ByteBuf> {
    private final DnsQueries queries;

    TcpHandler(DnsQueries queries) {
        this.queries = queries;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf query) {
        // The decoder keeps delivering buffered messages after the connection is closed.
        if (!context.channel().isOpen()) {
            return;
        }
        InetAddress source = NettyChannels.clientAddress(context.channel()) instanceof InetSocketAddress remote
                ? remote.getAddress()
                : InetAddress.getLoopbackAddress();
        // Reject short messages: in a stream of zeros, every two bytes form a message, which would fill the shared
        // queue.
        if (query.readableBytes() < Header.LENGTH
                || !queries.receive(
                        query, source, false, response -> Channels.logFailure(context.writeAndFlush(response)))) {
            Channels.close(context);
        }
    }
}
