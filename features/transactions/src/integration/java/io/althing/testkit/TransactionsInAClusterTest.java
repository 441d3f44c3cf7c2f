package io.althing.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.althing.client.Althing;
import io.althing.client.transaction.Branch;
import io.althing.client.transaction.Saga;
import io.althing.client.transaction.Target;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Transactions whose coordinator fails.
class TransactionsInAClusterTest {
    private static final int SAGAS = 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final TestCluster cluster = TestCluster.start(3, "--participant-networks=127.0.0.1");
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Set<String> calls = ConcurrentHashMap.newKeySet();
    private final CountDownLatch isCalled = new CountDownLatch(SAGAS);
    private final CountDownLatch isLeaderGone = new CountDownLatch(1);
    private HttpServer participant;

    @BeforeEach
    void serve() throws Exception {
        participant = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        participant.setExecutor(threads);
        participant.createContext("/", exchange -> {
            var headers = exchange.getRequestHeaders();
            String branch = headers.getFirst("Althing-Branch");
            calls.add(headers.getFirst("Althing-Transaction") + " " + branch);
            if (branch.equals("first")) {
                isCalled.countDown();
                try {
                    isLeaderGone.await();
                } catch (InterruptedException _) {
                    Thread.currentThread().interrupt();
                }
            }
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        participant.start();
    }

    @AfterEach
    void close() {
        threads.shutdownNow();
        participant.stop(0);
        cluster.close();
    }

    @Test
    void theNextLeaderMakesTheCallsThatAreLeft() throws Exception {
        var target = Target.url("http://127.0.0.1:" + participant.getAddress().getPort() + "/");
        try (Althing althing = cluster.connect()) {
            List<String> sagas = new ArrayList<>();
            for (int i = 0; i < SAGAS; i++) {
                sagas.add(althing.transactions()
                        .start(Saga.of("saga-" + i)
                                .step(Branch.of("first", target))
                                .step(Branch.of("second", target)))
                        .await());
            }
            isCalled.await();
            cluster.stop(cluster.leader());
            isLeaderGone.countDown();
            for (String id : sagas) {
                assertThat(althing.transactions().whenOver(id).await(TIMEOUT).isCommitted())
                        .isTrue();
            }
            assertThat(calls).hasSize(2 * SAGAS);
        }
    }
}
