package io.althing.server.listener;

import io.althing.node.transport.NettyChannels;
import io.althing.platform.expansion.CountedRequests;
import io.althing.platform.grpc.CoalescingBufferAllocator;
import io.althing.platform.usage.UsageInterceptor;
import io.althing.server.config.ServerConfig;
import io.althing.server.limit.ConnectionLimits;
import io.althing.server.limit.InboundBudget;
import io.althing.server.telemetry.GrpcMetrics;
import io.althing.server.telemetry.Tracing;
import io.althing.server.tls.ClientTls;
import io.althing.store.data.Limit;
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
import org.jspecify.annotations.Nullable;

/// Opens ports for gRPC, all with the same limits: the client port, and those of single protocols.
final class GrpcPorts {
    /// etcd accepts messages of the longest request plus this.
    private static final int MESSAGE_OVERHEAD_BYTES = 512 << 10;

    @Limit(of = "headers of a gRPC call", unit = Limit.Unit.BYTES)
    private static final int METADATA_BYTES_MAX = 8 << 10;

    private static final int FLOW_WINDOW_BYTES = 1 << 20;

    /// A connection that resets more calls than this within [#RESETS_SECONDS] is closed: opening a
    /// call and resetting it at once costs a client nothing.
    private static final int RESETS_MAX = 2_000;

    private static final int RESETS_SECONDS = 10;

    /// A connection without a call for this time is closed; clients open the next one when they
    /// need it.
    private static final long IDLE_MINUTES_MAX = 5;

    private final ServerConfig config;
    private final EventLoopGroup loops;
    private final @Nullable ClientTls tls;
    private final ConnectionLimits connectionLimits;
    private final @Nullable Tracing tracing;
    private final GrpcMetrics calls;
    private final InboundBudget budget;
    private final RunningProtocols protocols;
    private final HttpRules httpRules;

    GrpcPorts(
            ServerConfig config,
            EventLoopGroup loops,
            @Nullable ClientTls tls,
            ConnectionLimits connectionLimits,
            @Nullable Tracing tracing,
            GrpcMetrics calls,
            RunningProtocols protocols,
            HttpRules httpRules) {
        this.httpRules = httpRules;
        this.protocols = protocols;
        this.config = config;
        this.loops = loops;
        this.tls = tls;
        this.connectionLimits = connectionLimits;
        this.tracing = tracing;
        this.calls = calls;
        this.budget = InboundBudget.ofThisMachine(config.requestMaxBytes() + MESSAGE_OVERHEAD_BYTES);
    }

    /// The memory for messages that have not arrived in full, on all ports together.
    InboundBudget budget() {
        return budget;
    }

    /// @param url for error messages
    /// @param optionalTls for clients that use TLS although the port is not encrypted; null to refuse them
    /// @param connections null if nothing needs to know of connections
    /// @param http null for a port with gRPC only
    Server open(
            String url,
            SocketAddress address,
            boolean isEncrypted,
            @Nullable OptionalTls optionalTls,
            List<ServerServiceDefinition> services,
            @Nullable ServerTransportFilter connections,
            ProtocolDetector.@Nullable HttpHandlerFactory http)
            throws IOException {
        NettyServerBuilder builder = NettyServerBuilder.forAddress(address)
                .channelType(NettyChannels.serverChannelType(address))
                .bossEventLoopGroup(loops)
                .workerEventLoopGroup(loops)
                .withChildOption(ChannelOption.ALLOCATOR, CoalescingBufferAllocator.ALLOCATOR)
                // Connections take turns after each read of at most 64 KiB. By default a connection has 16
                // reads, and all others wait while a thousand of its requests are decoded.
                .withChildOption(
                        ChannelOption.RECVBUF_ALLOCATOR, new AdaptiveRecvByteBufAllocator().maxMessagesPerRead(1))
                .addTransportFilter(CoalescingBufferAllocator.transportFilter())
                .addTransportFilter(UsageInterceptor.connections(protocols.userMeters()))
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
                        httpRules))
                // No compression: a few bytes would become very many. Clients of etcd do not use it.
                .decompressorRegistry(DecompressorRegistry.emptyInstance().with(Codec.Identity.NONE, false))
                // A connection of HTTP/1.1 never completes gRPC's handshake. ProtocolDetector and TLS limit
                // the time of the first bytes.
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
        services.forEach(service -> builder.addService(CountedRequests.of(service)));
        try {
            return builder.build().start();
        } catch (IOException e) {
            String why = e.getCause() == null ? e.getMessage() : e.getCause().getMessage();
            throw new IOException("cannot listen for clients on " + url + ": " + why, e);
        }
    }

    /// gRPC takes the longest time for never.
    private static long pingAfterNanos(Duration pingAfter) {
        return pingAfter.isZero() ? Long.MAX_VALUE : pingAfter.toNanos();
    }
}
