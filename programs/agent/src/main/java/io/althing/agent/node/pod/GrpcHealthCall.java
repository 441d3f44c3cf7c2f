package io.althing.agent.node.pod;

import io.althing.agent.node.proxy.ProxiedConnections;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/// Asks a container for its health with the gRPC Health Checking Protocol, without TLS.
final class GrpcHealthCall {
    private static final EventLoopGroup LOOP =
            new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("grpc-probe", true), NioIoHandler.newFactory());

    private GrpcHealthCall() {}

    /// Returns the reason if the probe fails, and an empty result if the service is serving.
    ///
    /// @param socket an unconnected socket with a channel, in the network of the pod; it is closed
    static Optional<String> run(Socket socket, InetSocketAddress address, String service, Duration timeout) {
        ManagedChannel channel = NettyChannelBuilder.forAddress(address)
                .eventLoopGroup(LOOP)
                .channelFactory(() -> new NioSocketChannel(socket.getChannel()), InetSocketAddress.class)
                .usePlaintext()
                .disableRetry()
                .directExecutor()
                .userAgent("kube-probe/1.34")
                .build();
        try {
            ServingStatus status = HealthGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(timeout)
                    .check(HealthCheckRequest.newBuilder().setService(service).build())
                    .getStatus();
            return status == ServingStatus.SERVING
                    ? Optional.empty()
                    : Optional.of("service unhealthy (responded with \"" + status + "\")");
        } catch (StatusRuntimeException e) {
            return Optional.of("the health check at port " + address.getPort() + " has failed: "
                    + Objects.requireNonNullElse(e.getCause(), e).getMessage());
        } finally {
            channel.shutdownNow();
            // The event loop must stop using the socket before the socket is closed.
            LOOP.execute(() -> ProxiedConnections.close(socket));
        }
    }
}
