package io.althing.bench.client;

import io.grpc.EquivalentAddressGroup;
import io.grpc.ManagedChannel;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.StatusOr;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Opens channels to members with etcd's API. All responses arrive on one thread, so that the load
/// leaves most of the CPU to the servers.
public final class EtcdChannels {
    private static final int MESSAGE_BYTES_MAX = 512 << 20;
    private static final EventLoopGroup LOOP = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());

    static {
        NameResolverRegistry.getDefaultRegistry().register(new MemberList());
    }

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

    /// Returns an unencrypted channel that sends its requests to all connected members in turn.
    ///
    /// @param endpoints the members' addresses, as `host:port`
    public static ManagedChannel balancing(List<String> endpoints) {
        return NettyChannelBuilder.forTarget(MemberList.SCHEME + ":///" + String.join(",", endpoints))
                .defaultLoadBalancingPolicy("round_robin")
                .usePlaintext()
                .eventLoopGroup(LOOP)
                .channelType(EpollSocketChannel.class)
                .directExecutor()
                .build();
    }

    /// Resolves a target that lists the addresses of members.
    private static final class MemberList extends NameResolverProvider {
        static final String SCHEME = "members";

        @Override
        public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
            if (!SCHEME.equals(target.getScheme())) {
                return null;
            }
            List<EquivalentAddressGroup> members = Stream.of(
                            target.getPath().substring(1).split(","))
                    .map(endpoint -> URI.create("http://" + endpoint))
                    .map(url -> new EquivalentAddressGroup(new InetSocketAddress(url.getHost(), url.getPort())))
                    .toList();
            return new NameResolver() {
                @Override
                public String getServiceAuthority() {
                    return SCHEME;
                }

                @Override
                public void start(Listener2 listener) {
                    listener.onResult(ResolutionResult.newBuilder()
                            .setAddressesOrError(StatusOr.fromValue(members))
                            .build());
                }

                @Override
                public void shutdown() {}
            };
        }

        @Override
        public String getDefaultScheme() {
            return SCHEME;
        }

        @Override
        protected boolean isAvailable() {
            return true;
        }

        /// The lowest priority, so that this is never the resolver for targets without a scheme.
        @Override
        protected int priority() {
            return 0;
        }
    }
}
