package io.althing.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.althing.api.v1.ChangesGrpc;
import io.althing.api.v1.ListVersionsRequest;
import io.althing.client.coordination.Grant;
import io.althing.client.error.ClientClosedException;
import io.althing.client.error.NotFoundException;
import io.althing.client.error.RefusedException;
import io.althing.client.error.UnknownOutcomeException;
import io.althing.client.kv.KeyValue;
import io.althing.client.kv.Put;
import io.althing.client.rpc.Answer;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.Relay;
import io.althing.testkit.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// Clients of programs that end after a few requests, which they send without gRPC's transport.
@AlthingTest
class ShortLivedTest {
    private static final AlthingOptions SHORT_LIVED = AlthingOptions.defaults().shortLived();

    @Test
    void requestsHaveTheSameResults(TestCluster cluster) {
        try (Althing althing = cluster.connect(SHORT_LIVED)) {
            // More of them than are sent on their own connections.
            for (int i = 0; i < 40; i++) {
                althing.kv().put("k", "ä " + i).await();
                assertThat(althing.kv().get("k").await().map(KeyValue::value))
                        .hasValueSatisfying(value -> assertThat(value.utf8()).startsWith("ä "));
            }
            assertThatThrownBy(() ->
                            althing.kv().put(Put.of("k", "v").withLease(99)).await())
                    .isInstanceOf(NotFoundException.class);
        }
    }

    /// `ctl log` meets this at a member of version 1.0.
    @Test
    void aCallThatTheMemberLacksAsksForAnUpgrade(TestCluster cluster) {
        var later = ChangesGrpc.getVersionsMethod().toBuilder()
                .setFullMethodName("althing.v1.Later/Versions")
                .build();
        for (AlthingOptions options : List.of(SHORT_LIVED, AlthingOptions.defaults())) {
            try (Althing althing = cluster.connect(options)) {
                assertThatThrownBy(() -> althing.call(later, ListVersionsRequest.getDefaultInstance())
                                .await())
                        .isInstanceOf(RefusedException.class)
                        .hasMessageEndingWith("upgrade all members, or use the client of their version");
            }
        }
    }

    @Test
    void aLockIsRenewedWhileAnotherClientWaitsForIt(TestCluster cluster) {
        try (Althing first = cluster.connect(SHORT_LIVED);
                Althing second = cluster.connect(SHORT_LIVED)) {
            Grant held = first.locks().lock("l").acquire().await();
            long granted = deadlineNanos(held);
            assertThat(second.locks().lock("l").tryAcquire().await()).isEmpty();
            Answer<Grant> next = second.locks().lock("l").acquire();
            Waiting.until(() -> deadlineNanos(held) - granted > TimeUnit.MILLISECONDS.toNanos(100));
            held.close();
            next.await().close();
        }
    }

    private static long deadlineNanos(Grant grant) {
        return System.nanoTime() + grant.session().remaining().toNanos();
    }

    /// `ctl lock` waits while its member restarts.
    @Test
    void theTimeoutForRefusedConnectionsEndsWithTheFirstResponse(TestCluster cluster) throws IOException {
        AlthingOptions options = SHORT_LIVED.refusedTimeout(Duration.ofNanos(1)).timeout(Duration.ofSeconds(60));
        try (Relay relay = new Relay(cluster.endpoint(0));
                Althing althing = Althing.connect(List.of(relay.endpoint()), options)) {
            althing.kv().put("r", "v").await();
            relay.cut();
            Answer<Optional<KeyValue>> read = althing.kv().get("r");
            Waiting.until(() -> althing.members().get(0).failuresInRow() > 2);
            relay.restore();
            assertThat(read.await()).isPresent();
        }
    }

    @Test
    void closingEndsRunningRequests() throws IOException {
        try (ServerSocket hanging = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Althing althing = Althing.connect(List.of("127.0.0.1:" + hanging.getLocalPort()), SHORT_LIVED.lazily());
            Answer<?> running = althing.kv().put("k", "v");
            althing.close();
            assertThatThrownBy(running::await).isInstanceOf(ClientClosedException.class);
        }
    }

    /// The system accepts connections for a process that hangs.
    @Test
    void aWriteGoesToAnotherMemberIfOneHangs(TestCluster cluster) throws IOException {
        try (ServerSocket hanging = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            List<String> endpoints = List.of(
                    "127.0.0.1:" + hanging.getLocalPort(), cluster.endpoint(0).toString());
            AlthingOptions options = SHORT_LIVED.attemptTimeout(Duration.ofMillis(200));
            // The client starts with any of them.
            for (int i = 0; i < 8; i++) {
                try (Althing althing = Althing.connect(endpoints, options.lazily())) {
                    althing.kv().put("h", "v").await();
                }
            }
        }
    }

    /// A proxy that has lost its server does not know whether that has processed the request.
    @Test
    void aWriteIsNotRepeatedAfterAnErrorOfAProxy() throws Exception {
        AtomicInteger requests = new AtomicInteger();
        HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            requests.incrementAndGet();
            exchange.sendResponseHeaders(502, -1);
            exchange.close();
        });
        proxy.start();
        String endpoint = "127.0.0.1:" + proxy.getAddress().getPort();
        try (Althing althing = Althing.connect(List.of(endpoint), SHORT_LIVED.lazily())) {
            assertThatThrownBy(() -> althing.kv().put("k", "v").await()).isInstanceOf(UnknownOutcomeException.class);
        } finally {
            proxy.stop(0);
        }
        assertThat(requests).hasValue(1);
    }

    @Test
    void membersWithoutGrpcWebAreReachedWithGrpc() {
        try (TestCluster other = TestCluster.start(1, "--enable-grpc-gateway=false");
                Althing althing = other.connect(SHORT_LIVED)) {
            althing.kv().put("k", "v").await();
            assertThat(althing.kv().get("k").await()).isPresent();
        }
    }
}
