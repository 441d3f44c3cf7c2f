package io.althing.node.transport;

import io.althing.node.environment.PeerMessage;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.util.function.Consumer;

/// Decodes the frames of a known member.
final class InboundMessageHandler extends SimpleChannelInboundHandler<ByteBuf> {
    private static final System.Logger LOG = System.getLogger(InboundMessageHandler.class.getName());

    private final String peerName;
    private final Consumer<PeerMessage> messages;
    private final Runnable failed;

    InboundMessageHandler(String peerName, Consumer<PeerMessage> messages, Runnable failed) {
        this.peerName = peerName;
        this.messages = messages;
        this.failed = failed;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
        messages.accept(FrameCodec.decode(frame));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.log(System.Logger.Level.DEBUG, "event=peer_connection_closed peer={0} reason=\"{1}\"", peerName, cause);
        // Report only the first failure: the rest of a damaged frame fails again when the connection closes.
        if (context.channel().isOpen()) {
            failed.run();
            Channels.close(context);
        }
    }
}
