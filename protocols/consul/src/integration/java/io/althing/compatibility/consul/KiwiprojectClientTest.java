package io.althing.compatibility.consul;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.HostAndPort;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.kiwiproject.consul.Consul;
import org.kiwiproject.consul.cache.KVCache;
import org.kiwiproject.consul.cache.ServiceHealthCache;
import org.kiwiproject.consul.model.agent.Registration;
import org.kiwiproject.consul.model.health.ServiceHealth;
import org.kiwiproject.consul.model.query.ImmutablePreparedQuery;
import org.kiwiproject.consul.model.query.ImmutableServiceQuery;
import org.kiwiproject.consul.model.session.ImmutableSession;

/// The client `org.kiwiproject:consul-client`.
class KiwiprojectClientTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private static TestCluster cluster;
    private static Consul consul;

    @BeforeAll
    static void connect() {
        cluster = TestCluster.inJvm(1).withProtocols("consul").startAll();
        consul = Consul.builder()
                .withHostAndPort(HostAndPort.fromParts("127.0.0.1", cluster.protocolPort(0, "consul")))
                // Longer than the queries of its caches.
                .withReadTimeoutMillis(LIMIT.toMillis())
                .build();
    }

    @AfterAll
    static void close() {
        consul.destroy();
        cluster.close();
    }

    @Test
    void instancesAreListedWhileTheirCheckPasses() throws Exception {
        consul.agentClient()
                .register(8080, Registration.RegCheck.ttl(60), "payment", "payment-1", List.of("blue"), Map.of());
        assertThat(healthy("payment")).isEmpty();

        consul.agentClient().pass("payment-1");
        ServiceHealth found = healthy("payment").getFirst();
        assertThat(found.getService().getId()).isEqualTo("payment-1");
        assertThat(found.getService().getPort()).isEqualTo(8080);
        assertThat(found.getService().getTags()).containsExactly("blue");

        consul.agentClient().fail("payment-1", "no connection to the bank");
        assertThat(healthy("payment")).isEmpty();
        consul.agentClient().deregister("payment-1");
        assertThat(consul.agentClient().isRegistered("payment-1")).isFalse();
    }

    private static List<ServiceHealth> healthy(String service) {
        return consul.healthClient().getHealthyServiceInstances(service).getResponse();
    }

    @Test
    void aCacheFollowsTheInstancesOfAService() throws Exception {
        try (ServiceHealthCache cache = ServiceHealthCache.newCache(consul.healthClient(), "stock")) {
            cache.start();
            assertThat(cache.awaitInitialized(LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            consul.agentClient().register(8081, List.of(), "stock", "stock-1", List.of(), Map.of());
            Polling.await(
                    "the new instance is in the cache",
                    LIMIT,
                    () -> cache.getMap().size() == 1);
            consul.agentClient().deregister("stock-1");
            Polling.await(
                    "the instance leaves the cache", LIMIT, () -> cache.getMap().isEmpty());
        }
    }

    @Test
    void aCacheFollowsKeys() throws Exception {
        consul.keyValueClient().putValue("settings/colour", "blue");
        try (KVCache cache = KVCache.newCache(consul.keyValueClient(), "settings/")) {
            cache.start();
            assertThat(cache.awaitInitialized(LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            assertThat(cache.getMap().get("colour").getValueAsString()).contains("blue");
            consul.keyValueClient().putValue("settings/colour", "green");
            Polling.await(
                    "the new value is in the cache",
                    LIMIT,
                    () -> cache.getMap().get("colour").getValueAsString().equals(Optional.of("green")));
        }
    }

    @Test
    void oneSessionHoldsALock() {
        String first = session();
        String second = session();
        assertThat(consul.keyValueClient().acquireLock("locks/report", "first", first))
                .isTrue();
        assertThat(consul.keyValueClient().acquireLock("locks/report", "second", second))
                .isFalse();
        assertThat(consul.keyValueClient().getSession("locks/report")).contains(first);
        assertThat(consul.keyValueClient().releaseLock("locks/report", first)).isTrue();
        assertThat(consul.keyValueClient().acquireLock("locks/report", "second", second))
                .isTrue();
        consul.sessionClient().destroySession(second);
        assertThat(consul.keyValueClient().getSession("locks/report")).isEmpty();
    }

    private static String session() {
        return consul.sessionClient()
                .createSession(
                        ImmutableSession.builder().name("report").ttl("30s").build())
                .getId();
    }

    @Test
    void preparedQueriesFindInstances() {
        consul.agentClient().register(8082, List.of(), "mail", "mail-1", List.of(), Map.of());
        consul.preparedQueryClient()
                .createPreparedQuery(ImmutablePreparedQuery.builder()
                        .name("mail-anywhere")
                        .service(ImmutableServiceQuery.builder().service("mail").build())
                        .build());
        assertThat(consul.preparedQueryClient().execute("mail-anywhere").nodes())
                .hasSize(1);
    }

    @Test
    void eventsAreListed() {
        consul.eventClient().fireEvent("deploy", "version 7");
        assertThat(consul.eventClient()
                        .listEvents("deploy")
                        .getEvents()
                        .getLast()
                        .getPayload())
                .contains("version 7");
    }
}
