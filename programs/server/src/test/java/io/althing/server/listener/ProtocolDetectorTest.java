package io.althing.server.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.endpoint.BrowserRules;
import io.althing.server.limit.ConnectionLimits;
import io.althing.server.limit.ConnectionMemory;
import io.althing.server.proxy.TrustedProxies;
import io.althing.store.memory.MemoryPools;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class ProtocolDetectorTest {
    /// A client that balances over members uses only the connections that are ready.
    @Test
    void aGrpcConnectionIsNotReadyWhileItsHandshakeIsDelayed() throws Exception {
        var isDelayed = new AtomicBoolean(true);
        var checks = new CountDownLatch(5);
        var detector = new ProtocolDetector(
                InternalProtocolNegotiators.serverPlaintext(),
                null,
                null,
                null,
                false,
                ConnectionLimits.ofThisMachine(new ConnectionMemory(new MemoryPools())),
                TrustedProxies.NONE,
                new HttpRules(new BrowserRules(List.of(), List.of(), List.of()), () -> false),
                () -> {
                    checks.countDown();
                    return !isDelayed.get();
                });
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .protocolNegotiator(detector)
                .build()
                .start();
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        server.getListenSockets().getFirst())
                .usePlaintext()
                .build();
        try {
            channel.getState(true);
            assertThat(checks.await(60, TimeUnit.SECONDS)).isTrue();
            assertThat(channel.getState(false)).isEqualTo(ConnectivityState.CONNECTING);

            var changed = new CountDownLatch(1);
            channel.notifyWhenStateChanged(ConnectivityState.CONNECTING, changed::countDown);
            isDelayed.set(false);

            assertThat(changed.await(60, TimeUnit.SECONDS)).isTrue();
            assertThat(channel.getState(false)).isEqualTo(ConnectivityState.READY);
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }
}
