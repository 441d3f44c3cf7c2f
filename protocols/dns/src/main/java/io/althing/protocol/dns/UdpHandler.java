package io.althing.protocol.dns;

import io.althing.node.transport.Channels;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetSocketAddress;

/// Receives DNS queries over UDP. Each datagram holds one query.
final class UdpHandler extends SimpleChannelInboundHandler<DatagramPacket> {
    private final DnsQueries queries;

    UdpHandler(DnsQueries queries) {
        this.queries = queries;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, DatagramPacket datagram) {
        InetSocketAddress sender = datagram.sender();
        // Source port 0 is forged, and no response can be sent to it.
        if (sender.getPort() != 0) {
            queries.receive(
                    datagram.content(),
                    sender.getAddress(),
                    true,
                    response -> Channels.logFailure(context.writeAndFlush(new DatagramPacket(response, sender))));
        }
    }

    /// Ignores errors. A problem with one client, such as its closed port, must not close the
    /// socket that all clients share.
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {}
}
