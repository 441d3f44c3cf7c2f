package io.althing.bench.system;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.ssl.SslContext;
import org.jspecify.annotations.Nullable;

/// Opens channels to members with etcd's API. All responses arrive on one thread, so that the load
/// leaves most of the CPU to the servers.
public final class EtcdChannels {
    private static final int MESSAGE_BYTES_MAX = 512 << 20;
    private static final EventLoopGroup LOOP = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());

    private EtcdChannels() {}

    /// Returns a channel with its own connection, which is opened at the first use.
    ///
    /// @param endpoint the member's address, as `host:port`
    /// @param tls the TLS settings, or null for plain text
    public static ManagedChannel open(String endpoint, @Nullable SslContext tls) {
        NettyChannelBuilder builder = NettyChannelBuilder.forTarget("dns:///" + endpoint);
        return (tls == null ? builder.usePlaintext() : builder.sslContext(tls))
                .eventLoopGroup(LOOP)
                .channelType(EpollSocketChannel.class)
                .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                .directExecutor()
                .build();
    }
}
