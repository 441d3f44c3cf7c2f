package io.althing.server.proxy;

import io.althing.node.transport.Channels;
import io.althing.node.transport.NettyChannels;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.haproxy.HAProxyCommand;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.handler.codec.haproxy.HAProxyProxiedProtocol;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The handlers for the header of the PROXY protocol, which comes before all other bytes of a
/// connection, also before those of TLS.
final class ProxyHeader {
    /// The first bytes of version 1 and of version 2.
    private static final List<byte[]> SIGNATURES = List.of(
            "PROXY ".getBytes(StandardCharsets.US_ASCII),
            new byte[] {13, 10, 13, 10, 0, 13, 10, 'Q', 'U', 'I', 'T', 10});

    /// Balancers add a few hundred bytes about TLS or the client's network.
    private static final int EXTENSION_BYTES_MAX = 4 << 10;

    /// A client has the same time for its first byte.
    private static final long HEADER_SECONDS_MAX = 10;

    private enum Start {
        HEADER,
        OTHER,
        TOO_SHORT
    }

    private ProxyHeader() {}

    /// Netty's own detection waits for twelve bytes, but `ruok` and `PING` are whole requests.
    private static Start startOf(ByteBuf bytes) {
        for (byte[] signature : SIGNATURES) {
            int seen = Math.min(bytes.readableBytes(), signature.length);
            int same = 0;
            while (same < seen && bytes.getByte(bytes.readerIndex() + same) == signature[same]) {
                same++;
            }
            if (same == seen) {
                return same == signature.length ? Start.HEADER : Start.TOO_SHORT;
            }
        }
        return Start.OTHER;
    }

    /// Closes a connection that begins with a header although its sender is not trusted. No protocol
    /// would believe the header, but each would fail with an error of its own that hides the cause.
    static final class Refusal extends ChannelInboundHandlerAdapter {
        private boolean isRefused;

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (isRefused || (message instanceof ByteBuf bytes && startOf(bytes) == Start.HEADER)) {
                isRefused = true;
                ReferenceCountUtil.release(message);
                ProxyWarnings.notTrusted(context.channel(), TrustedProxies.PROXY_PROTOCOL);
                Channels.close(context);
            } else {
                context.fireChannelRead(message);
                context.pipeline().remove(this);
            }
        }
    }

    /// Reads the header of a trusted balancer, if there is one, and then activates the next handlers.
    static final class Reader extends ChannelInboundHandlerAdapter {
        private final BooleanSupplier admitsClient;
        private @Nullable Future<?> timeout;

        /// @param admitsClient is called when the client is known, and returns whether it may stay
        Reader(BooleanSupplier admitsClient) {
            this.admitsClient = admitsClient;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            timeout = context.executor().schedule(() -> Channels.close(context), HEADER_SECONDS_MAX, TimeUnit.SECONDS);
            context.pipeline().addBefore(context.name(), null, new Detector());
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            if (timeout != null) {
                timeout.cancel(false);
            }
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            // The event is passed on when the client is known.
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof HAProxyMessage header) {
                try {
                    record(context, header);
                } finally {
                    header.release();
                }
                activate(context);
            } else if (activate(context)) {
                context.fireChannelRead(message);
            } else {
                ReferenceCountUtil.release(message);
            }
        }

        /// A balancer's own health check has the command `LOCAL`, or no addresses of TCP.
        private static void record(ChannelHandlerContext context, HAProxyMessage header) {
            HAProxyProxiedProtocol carried = header.proxiedProtocol();
            if (header.command() == HAProxyCommand.PROXY
                    && (carried == HAProxyProxiedProtocol.TCP4 || carried == HAProxyProxiedProtocol.TCP6)) {
                NettyChannels.setClient(
                        context.channel(),
                        new InetSocketAddress(InetAddress.ofLiteral(header.sourceAddress()), header.sourcePort()));
                NettyChannels.setDialled(
                        context.channel(),
                        new InetSocketAddress(
                                InetAddress.ofLiteral(header.destinationAddress()), header.destinationPort()));
            }
        }

        /// If the connection is closed instead, this handler stays and discards what follows.
        private boolean activate(ChannelHandlerContext context) {
            if (!context.channel().isActive() || !admitsClient.getAsBoolean()) {
                Channels.close(context);
                return false;
            }
            context.fireChannelActive();
            context.pipeline().remove(this);
            return true;
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (!(cause instanceof IOException)) {
                ProxyWarnings.malformed(context.channel());
            }
            Channels.close(context);
        }
    }

    /// Adds Netty's decoder if the first bytes are those of a header.
    private static final class Detector extends ByteToMessageDecoder {
        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            Start start = startOf(in);
            if (start == Start.HEADER) {
                context.pipeline().addAfter(context.name(), null, new HAProxyMessageDecoder(EXTENSION_BYTES_MAX, true));
            }
            if (start != Start.TOO_SHORT) {
                // Removing this decoder passes the buffered bytes to the next handler.
                context.pipeline().remove(this);
            }
        }
    }
}
