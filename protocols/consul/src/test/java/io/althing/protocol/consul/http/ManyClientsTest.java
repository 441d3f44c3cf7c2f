package io.althing.protocol.consul.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.endpoint.CertificateUser;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.endpoint.HttpExchange;
import io.althing.platform.usage.ClientMeter;
import io.althing.protocol.consul.ConsulFixture;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class ManyClientsTest {
    private static final int CLIENTS = 5_000;

    /// A client without a connection.
    private static final class Client implements HttpExchange {
        private final FullHttpRequest request;
        private final CountDownLatch responses;
        private final AtomicReference<Runnable> disconnected = new AtomicReference<>(() -> {});
        private volatile byte[] body = {};

        Client(String path, CountDownLatch responses) {
            this.request = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, path);
            this.responses = responses;
        }

        @Override
        public FullHttpRequest request() {
            return request;
        }

        @Override
        public ClientConnection client() {
            return new ClientConnection("127.0.0.1", new CertificateUser("", 0), ClientMeter.NONE);
        }

        @Override
        public void respond(FullHttpResponse response) {
            body = response.content().array();
            responses.countDown();
        }

        @Override
        public void onDisconnect(Runnable task) {
            disconnected.set(task);
        }
    }

    private static void await(ConsulFixture consul, int waiting) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (!consul.waitingCalls().contains("kind=\"consul_query\"} " + waiting + "\n")) {
            assertThat(System.nanoTime()).as("calls that wait").isLessThan(deadline);
            LockSupport.parkNanos(1_000_000);
        }
    }

    @Test
    void clientsThatWaitForTheSameShareItsResult() throws Exception {
        try (var consul = new ConsulFixture()) {
            consul.put("/v1/agent/service/register", "{\"Name\": \"web\"}");
            String index = consul.get("/v1/health/service/web")
                    .headers()
                    .firstValue("X-Consul-Index")
                    .orElseThrow();
            var responses = new CountDownLatch(CLIENTS);
            var clients = new Client[CLIENTS];
            for (int i = 0; i < CLIENTS; i++) {
                clients[i] = new Client("/v1/health/service/web?wait=1m&index=" + index, responses);
                consul.protocol.httpEndpoints().getFirst().handler().accept(clients[i]);
            }
            await(consul, CLIENTS);
            consul.put("/v1/agent/service/register", "{\"Name\": \"web\", \"Port\": 80}");
            assertThat(responses.await(20, TimeUnit.SECONDS)).isTrue();
            Set<byte[]> bodies = Collections.newSetFromMap(new IdentityHashMap<>());
            for (Client client : clients) {
                bodies.add(client.body);
            }
            assertThat(bodies).hasSize(1);
            await(consul, 0);
        }
    }

    @Test
    void aClientThatDisconnectsWaitsNoLonger() throws Exception {
        try (var consul = new ConsulFixture()) {
            String index = consul.get("/v1/catalog/services")
                    .headers()
                    .firstValue("X-Consul-Index")
                    .orElseThrow();
            var client = new Client("/v1/catalog/services?wait=1m&index=" + index, new CountDownLatch(1));
            consul.protocol.httpEndpoints().getFirst().handler().accept(client);
            await(consul, 1);
            client.disconnected.get().run();
            await(consul, 0);
        }
    }
}
