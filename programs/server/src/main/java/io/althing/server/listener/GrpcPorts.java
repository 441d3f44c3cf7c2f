package io.althing.server.listener;

import io.althing.node.transport.NettyChannels;
import io.althing.platform.expansion.CountedRequests;
import io.althing.platform.grpc.CoalescingBufferAllocator;
import io.althing.platform.usage.UsageInterceptor;
import io.althing.server.config.ServerConfig;
import io.althing.server.limit.ConnectionLimits;
import io.althing.server.limit.InboundBudget;
import io.althing.server.proxy.ForwardedCallInterceptor;
import io.althing.server.telemetry.GrpcMetrics;
import io.althing.server.telemetry.Tracing;
import io.althing.server.tls.ClientTls;
import io.althing.store.data.Limit;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryPool;
import io.grpc.Codec;
import io.grpc.DecompressorRegistry;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Opens gRPC ports, all with the same limits. These are the client port and the gRPC ports of
/// individual protocols.
record GrpcPorts(
        ServerConfig config,
        @Nullable ClientTls tls,
        ConnectionLimits connectionLimits,
        @Nullable Tracing tracing,
        GrpcMetrics calls,
        InboundBudget budget,
        RunningProtocols protocols,
        HttpRules httpRules) {
    /// A gRPC message may exceed `--max-request-bytes` by this many bytes, as in etcd.
    private static final int MESSAGE_OVERHEAD_BYTES = 512 << 10;

    @Limit(of = "headers of a gRPC call", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES)
    private static final int METADATA_BYTES_MAX = 8 << 10;

    private static final int FLOW_WINDOW_BYTES = 1 << 20;

    /// A connection that resets more calls than this within [#RESETS_SECONDS] is closed. This
    /// defends against the "rapid reset" attack: opening a call and resetting it immediately costs
    /// a client nothing.
    private static final int RESETS_MAX = 2_000;

    private static final int RESETS_SECONDS = 10;

    /// A connection that has had no call for this many minutes is closed. Clients reconnect when
    /// they need to.
    private static final long IDLE_MINUTES_MAX = 5;

    /// Opens one port and starts serving it.
    ///
    /// @param url the URL of the port, used only in error messages
    /// @param optionalTls the TLS for clients that start a handshake on an unencrypted port; null
    ///     to reject such clients
    /// @param connections a filter that is notified when connections open and close; may be null
    /// @param admitsHandshake returns whether a new gRPC connection may complete its handshake now
    /// @param http creates the handlers for HTTP/1.1 connections; null if the port serves only gRPC
    Server open(
            EventLoopGroup loops,
            String url,
            SocketAddress address,
            boolean isEncrypted,
            @Nullable OptionalTls optionalTls,
            List<ServerServiceDefinition> services,
            @Nullable ServerTransportFilter connections,
            BooleanSupplier admitsHandshake,
            ProtocolDetector.@Nullable HttpHandlerFactory http)
            throws IOException {
        NettyServerBuilder builder = NettyServerBuilder.forAddress(address)
                .channelType(NettyChannels.serverChannelType(address))
                .bossEventLoopGroup(loops)
                .workerEventLoopGroup(loops)
                .withChildOption(ChannelOption.ALLOCATOR, CoalescingBufferAllocator.ALLOCATOR)
                // Read at most 64 KiB from one connection before serving the next. Netty's default is 16 reads in a
                // row, and all other connections would wait while a thousand requests are decoded.
                .withChildOption(
                        ChannelOption.RECVBUF_ALLOCATOR, new AdaptiveRecvByteBufAllocator().maxMessagesPerRead(1))
                .addTransportFilter(ProtocolDetector.resolvingProxies())
                .addTransportFilter(CoalescingBufferAllocator.transportFilter())
                .addTransportFilter(
                        UsageInterceptor.connections(protocols.context().userMeters()))
                .addTransportFilter(ProtocolDetector.identifyingConnections())
                .addTransportFilter(protocols.traffic().grpcConnections())
                .directExecutor()
                .addStreamTracerFactory(calls)
                .addStreamTracerFactory(budget)
                .protocolNegotiator(new ProtocolDetector(
                        InternalProtocolNegotiators.serverPlaintext(),
                        http,
                        isEncrypted ? tls : null,
                        optionalTls,
                        config.tls().isCertificateLogin(),
                        connectionLimits,
                        config.clients().proxies(),
                        httpRules,
                        admitsHandshake))
                // Do not accept compressed requests, because a few bytes could expand to a huge message. etcd's
                // clients do not use compression.
                .decompressorRegistry(DecompressorRegistry.emptyInstance().with(Codec.Identity.NONE, false))
                // Disable gRPC's handshake timeout, because an HTTP/1.1 connection never completes that handshake.
                // ProtocolDetector and the TLS handler have their own timeouts for the first bytes.
                .handshakeTimeout(Long.MAX_VALUE, TimeUnit.MILLISECONDS)
                .maxConnectionIdle(IDLE_MINUTES_MAX, TimeUnit.MINUTES)
                .maxInboundMessageSize(config.requestMaxBytes() + MESSAGE_OVERHEAD_BYTES)
                .maxInboundMetadataSize(METADATA_BYTES_MAX)
                .flowControlWindow(FLOW_WINDOW_BYTES)
                .maxConcurrentCallsPerConnection(config.clients().callsMax())
                .permitKeepAliveTime(config.clients().pingMin().toNanos(), TimeUnit.NANOSECONDS)
                .permitKeepAliveWithoutCalls(true)
                .maxRstFramesPerWindow(RESETS_MAX, RESETS_SECONDS)
                .keepAliveTime(pingAfterNanos(config.clients().pingAfter()), TimeUnit.NANOSECONDS)
                .keepAliveTimeout(config.clients().pingTimeout().toNanos(), TimeUnit.NANOSECONDS);
        if (address instanceof InetSocketAddress) {
            builder.withChildOption(ChannelOption.TCP_NODELAY, true);
        }
        if (connections != null) {
            builder.addTransportFilter(connections);
        }
        if (tracing != null) {
            builder.addStreamTracerFactory(tracing);
        }
        if (!config.clients().proxies().forwarded().networks().isEmpty()) {
            builder.intercept(new ForwardedCallInterceptor());
        }
        MemoryPool work = protocols.context().member().memory(HeapShare.WORK);
        services.forEach(service -> builder.addService(CountedRequests.of(service, work)));
        try {
            return builder.build().start();
        } catch (IOException e) {
            String why = e.getCause() == null ? e.getMessage() : e.getCause().getMessage();
            throw new IOException("cannot listen for clients on " + url + ": " + why, e);
        }
    }

    /// Converts the ping interval to nanoseconds. Zero, which means never, becomes
    /// `Long.MAX_VALUE`, as gRPC expects.
    private static long pingAfterNanos(Duration pingAfter) {
        return pingAfter.isZero() ? Long.MAX_VALUE : pingAfter.toNanos();
    }
}
