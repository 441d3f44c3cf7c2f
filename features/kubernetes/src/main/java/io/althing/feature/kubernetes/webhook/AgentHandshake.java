package io.althing.feature.kubernetes.webhook;

import io.althing.feature.kubernetes.logs.AgentAddress;
import io.althing.feature.kubernetes.logs.LogCipher;
import io.althing.feature.kubernetes.logs.SessionRequest;
import io.althing.node.transport.Channels;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Asks the agent of a node to connect a channel to the port of a container, as [LogCipher]
/// describes. Then it leaves the pipeline.
final class AgentHandshake extends ByteToMessageDecoder {
    private static final SecureRandom RANDOM = new SecureRandom();

    /// Completes on the event loop when the channel leads to the container.
    final CompletableFuture<Void> opened = new CompletableFuture<>();

    private final AgentAddress agent;
    private final SessionRequest request;
    private final byte[] nonce = new byte[LogCipher.NONCE_BYTES];
    private @Nullable LogCipher cipher;

    AgentHandshake(AgentAddress agent, SessionRequest request) {
        this.agent = agent;
        this.request = request;
        RANDOM.nextBytes(nonce);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        Channels.logFailure(context.writeAndFlush(Unpooled.wrappedBuffer(nonce)));
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws IOException {
        if (cipher == null) {
            if (in.readableBytes() >= LogCipher.NONCE_BYTES) {
                cipher = new LogCipher(agent.key(), nonce, ByteBufUtil.getBytes(in.readSlice(LogCipher.NONCE_BYTES)));
                Channels.logFailure(context.writeAndFlush(Unpooled.wrappedBuffer(cipher.seal(request.bytes()))));
            }
        } else if (in.readableBytes() >= Integer.BYTES) {
            int length = Math.clamp(in.getInt(in.readerIndex()), 0, LogCipher.FRAME_BYTES_MAX);
            if (in.readableBytes() >= Integer.BYTES + length) {
                byte[] refusal = cipher.open(
                        ByteBufUtil.getBytes(in.skipBytes(Integer.BYTES).readSlice(length)));
                if (refusal.length > 0) {
                    throw new IOException(new String(refusal, StandardCharsets.UTF_8));
                }
                context.pipeline().remove(this);
                opened.complete(null);
            }
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        opened.completeExceptionally(Objects.requireNonNullElse(failure.getCause(), failure));
        Channels.close(context);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
        super.channelInactive(context);
        opened.completeExceptionally(new IOException("the agent of the pod's node has closed the connection"));
    }
}
