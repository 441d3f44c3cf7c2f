package io.althing.platform;

import io.althing.node.transport.NettyChannels;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.HttpClientCodec;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.function.Consumer;

/// Opens connections to targets that clients specify. The JDK's HTTP client would resolve the host
/// again, and could connect to an address that [TargetNetworks] does not allow.
public final class OutboundConnections {
    private OutboundConnections() {}

    /// Connects to a resolved address.
    ///
    /// @param setup adds the handlers to the new channel, on the event loop
    public static ChannelFuture connect(
            EventLoopGroup loop, InetSocketAddress address, Duration timeout, Consumer<Channel> setup) {
        return new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) Math.min(Integer.MAX_VALUE, timeout.toMillis()))
                .option(ChannelOption.TCP_NODELAY, true)
                .handler(NettyChannels.initializer(channel -> setup.accept(channel)))
                .connect(address);
    }

    /// Returns an HTTP/1.1 codec with Netty's default limits.
    public static ChannelHandler httpCodec() {
        return new HttpClientCodec();
    }

    /// Returns an HTTP/1.1 codec. The first limit applies to the status line and to the headers.
    public static ChannelHandler httpCodec(int headBytesMax, int chunkBytesMax) {
        return new HttpClientCodec(headBytesMax, headBytesMax, chunkBytesMax);
    }
}
