package io.althing.protocol.dns;

import io.althing.node.transport.Channels;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetSocketAddress;

/// Queries over UDP, one in each datagram.
final class UdpHandler extends SimpleChannelInboundHandler<DatagramPacket> {
    private final DnsQueries queries;

    UdpHandler(DnsQueries queries) {
        this.queries = queries;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, DatagramPacket datagram) {
        InetSocketAddress sender = datagram.sender();
        // A forged port that no response can be sent to.
        if (sender.getPort() != 0) {
            queries.receive(
                    datagram.content(),
                    sender.getAddress(),
                    true,
                    response -> Channels.logFailure(context.writeAndFlush(new DatagramPacket(response, sender))));
        }
    }

    /// One client's trouble, such as a closed port, must not close the port for all.
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {}
}
