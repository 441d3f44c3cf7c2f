package io.althing.stacks.provider;

import static java.util.Objects.requireNonNull;

import io.grpc.CallOptions;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import tfplugin6.ProviderGrpc;
import tfplugin6.Tfplugin6.StopProvider;

/// Sends gRPC calls to a provider's process. It supports plugin protocols 5 and 6 by translating
/// the method names.
final class PluginChannel implements AutoCloseable {
    private static final int MAX_MESSAGE_BYTES = 256 << 20;
    private static final Duration PROBE_LIMIT = Duration.ofSeconds(30);
    private static final Map<String, String> NAMES_IN_5 = Map.ofEntries(
            Map.entry("GetProviderSchema", "GetSchema"),
            Map.entry("ValidateProviderConfig", "PrepareProviderConfig"),
            Map.entry("ValidateResourceConfig", "ValidateResourceTypeConfig"),
            Map.entry("ValidateDataResourceConfig", "ValidateDataSourceConfig"),
            Map.entry("ConfigureProvider", "Configure"),
            Map.entry("StopProvider", "Stop"));

    private final String name;
    private final PluginProcess process;
    private final int protocol;
    private final EventLoopGroup loop;
    private final ManagedChannel channel;

    /// Whether the provider has stopped responding. Later calls then fail at once. Otherwise each
    /// remaining step would wait for its own timeout while the stack is locked.
    private volatile boolean isFrozen;

    PluginChannel(String name, PluginProcess process, PluginProcess.Handshake handshake) {
        this.name = name;
        this.process = process;
        protocol = handshake.protocol();
        loop = new MultiThreadIoEventLoopGroup(
                1, Thread.ofPlatform().daemon().name("provider-socket").factory(), NioIoHandler.newFactory());
        channel = NettyChannelBuilder.forAddress(
                        UnixDomainSocketAddress.of(handshake.socket()), InsecureChannelCredentials.create())
                .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
                .eventLoopGroup(loop)
                .withOption(ChannelOption.SO_KEEPALIVE, null)
                .overrideAuthority("localhost")
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .disableRetry()
                .directExecutor()
                .build();
    }

    <Q, A> A call(MethodDescriptor<Q, A> method, Q request, Duration limit) {
        String bare = requireNonNull(method.getBareMethodName());
        if (isFrozen && !process.awaitEnd(Duration.ZERO)) {
            throw new ProviderException("the provider " + name + " has stopped answering");
        }
        try {
            return send(
                    method,
                    "tfplugin" + protocol + ".Provider/" + (protocol == 5 ? NAMES_IN_5.getOrDefault(bare, bare) : bare),
                    request,
                    limit);
        } catch (StatusRuntimeException e) {
            Status.Code code = e.getStatus().getCode();
            if (code == Status.Code.DEADLINE_EXCEEDED) {
                if (!answers(limit.compareTo(PROBE_LIMIT) < 0 ? limit : PROBE_LIMIT)) {
                    isFrozen = true;
                }
                throw new ProviderException(
                        "the provider " + name + " did not answer " + bare + " within " + limit.toSeconds() + " s");
            }
            throw new ProviderException(
                    process.ending().orElse("the provider " + name + " failed with " + code) + " during " + bare);
        }
    }

    void stop() {
        String error = call(
                        ProviderGrpc.getStopProviderMethod(), StopProvider.Request.getDefaultInstance(), PROBE_LIMIT)
                .getError();
        if (!error.isEmpty()) {
            throw new ProviderException("the provider " + name + " cannot stop");
        }
    }

    /// Returns whether the process responds to a probe, which distinguishes a slow call from a
    /// frozen process. An error response also counts as a response.
    private boolean answers(Duration limit) {
        try {
            // No provider implements this method, so the gRPC server responds without running any of the provider's
            // code.
            send(
                    ProviderGrpc.getStopProviderMethod(),
                    "althing.Probe/Probe",
                    StopProvider.Request.getDefaultInstance(),
                    limit);
            return true;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode() != Status.Code.DEADLINE_EXCEEDED;
        }
    }

    private <Q, A> A send(MethodDescriptor<Q, A> method, String fullName, Q request, Duration limit) {
        return ClientCalls.blockingUnaryCall(
                channel,
                method.toBuilder().setFullMethodName(fullName).build(),
                CallOptions.DEFAULT.withDeadlineAfter(limit),
                request);
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // Nothing can be done if closing fails.
    public void close() {
        try {
            // Reuse the request of StopProvider, because the request of Shutdown is empty too.
            send(
                    ProviderGrpc.getStopProviderMethod(),
                    "plugin.GRPCController/Shutdown",
                    StopProvider.Request.getDefaultInstance(),
                    Duration.ofSeconds(1));
        } catch (StatusRuntimeException _) {
            // Most providers close the connection instead of answering.
        }
        channel.shutdownNow();
        process.awaitEnd(Duration.ofSeconds(1));
        process.close();
        // The quiet period of one second lets the gRPC channel finish its last tasks on this event loop.
        loop.shutdownGracefully(1, 5, TimeUnit.SECONDS);
    }
}
