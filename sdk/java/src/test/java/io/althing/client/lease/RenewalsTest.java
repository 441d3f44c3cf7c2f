package io.althing.client.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseRevokeResponse;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The test is the member here, as it decides when each renewal gets its response.
@Timeout(120)
class RenewalsTest {
    private static final Duration TTL = Duration.ofMinutes(10);

    /// @param stream from 1
    private record Renewal(int stream, long lease, StreamObserver<LeaseKeepAliveResponse> out) {
        void answer() {
            out.onNext(LeaseKeepAliveResponse.newBuilder()
                    .setID(lease)
                    .setTTL(TTL.toSeconds())
                    .build());
        }
    }

    private final BlockingQueue<Renewal> renewals = new LinkedBlockingQueue<>();
    private final AtomicInteger streams = new AtomicInteger();
    private final Server server;
    private final Althing client;

    RenewalsTest() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new LeaseService())
                .build()
                .start();
        client = Althing.connect(
                List.of("localhost:" + server.getPort()),
                AlthingOptions.defaults().lazily());
        // The first connection of a JVM can take longer than a renewal may.
        client.leases().revoke(1).await();
    }

    @AfterEach
    void close() {
        client.close();
        server.shutdownNow();
    }

    @Test
    void aStreamThatIsBehindStaysWhileItHasResponses() throws InterruptedException {
        int count = 150;
        for (long id = 1; id <= count; id++) {
            client.leases().held(id, TTL, System.nanoTime()).keepAlive();
        }
        for (int i = 0; i < count; i++) {
            renewals.take().answer();
            // The speed of a busy member: the last renewal waits for 3 s.
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
        assertThat(streams).hasValue(1);
    }

    @Test
    void afterASilentStreamTheNextOneBeginsWithTheLeaseThatEndsFirst() throws InterruptedException {
        long now = System.nanoTime();
        for (long id = 1; id <= 3; id++) {
            client.leases().held(id, TTL, now - TimeUnit.SECONDS.toNanos(id)).keepAlive();
        }
        Renewal first = renewals.take();
        while (first.stream() == 1) {
            first = renewals.take();
        }
        assertThat(List.of(first, renewals.take(), renewals.take()))
                .extracting(Renewal::lease)
                .containsExactly(3L, 2L, 1L);
    }

    /// After a refused connection, gRPC ends further calls while they start.
    @Test
    void renewalsAreTriedAgainWhileTheMemberRefusesConnections() throws InterruptedException {
        try (Althing refused = Althing.connect(
                List.of("127.0.0.1:1"), AlthingOptions.defaults().lazily())) {
            refused.leases().held(1, TTL, System.nanoTime()).keepAlive();
            while (refused.members().get(0).failuresInRow() < 6) {
                if (Thread.interrupted()) {
                    throw new InterruptedException("the attempts have ended: " + refused.members());
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
            }
        }
    }

    private final class LeaseService extends LeaseGrpc.LeaseImplBase {
        @Override
        public void leaseRevoke(LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> out) {
            out.onNext(LeaseRevokeResponse.getDefaultInstance());
            out.onCompleted();
        }

        @Override
        public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(StreamObserver<LeaseKeepAliveResponse> out) {
            int stream = streams.incrementAndGet();
            // Without a handler, a response on a cancelled stream throws an exception.
            ((ServerCallStreamObserver<?>) out).setOnCancelHandler(() -> {});
            return new StreamObserver<>() {
                @Override
                public void onNext(LeaseKeepAliveRequest request) {
                    renewals.add(new Renewal(stream, request.getID(), out));
                }

                @Override
                public void onError(Throwable cause) {}

                @Override
                public void onCompleted() {}
            };
        }
    }
}
