package io.althing.spring.boot3;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigName;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.TopicSettings;
import io.althing.spring.config.AlthingConfigChanged;
import io.althing.spring.integration.RegistryLocks;
import io.althing.spring.transaction.DatabaseBarrier;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootVersion;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.web.client.RestClient;

/// Runs [Shop] with the libraries that Spring Boot 3.5 and its Spring Cloud select.
@Timeout(120)
@Tag("thorough")
class ShopTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static TestCluster member;
    private static Althing althing;
    private static ConfigurableApplicationContext shop;
    private static int port;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        assertThat(SpringBootVersion.getVersion()).startsWith("3.5.");
        member = TestCluster.ofProcesses(folder, 1);
        member.restart(0);
        String endpoint = "127.0.0.1:" + member.clientPort(0);
        althing = Althing.connect(
                List.of(endpoint), AlthingOptions.defaults().timeout(TIMEOUT).lazily());
        althing.kv().get("ready").await();
        althing.messagingAdmin().create(TopicSettings.of("orders")).await();
        release("greeting: hello\nlimits:\n  per-second: 1\n");
        shop = SpringApplication.run(
                Shop.class,
                "--spring.application.name=shop",
                "--spring.config.import=althing:",
                "--spring.main.banner-mode=off",
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--management.endpoint.health.show-details=always",
                "--management.endpoints.web.exposure.include=health,metrics,althinglocks",
                "--althing.endpoints=" + endpoint,
                "--althing.health.timeout=" + TIMEOUT,
                "--althing.registration.host=127.0.0.1");
        port = shop.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    }

    @AfterAll
    static void stop() {
        try (Althing operator = althing) {
            if (shop != null) {
                shop.close();
                assertThat(operator.services().names().await()).doesNotContain("shop");
            }
        } finally {
            member.close();
        }
    }

    private static void release(String yaml) {
        var file = new ConfigFile(ConfigFile.Format.YAML, yaml);
        var publication = new ConfigAdmin.Publication(ConfigName.of("shop", "application"), file, ConfigAdmin.ANY);
        althing.configAdmin().publish(List.of(publication), "").await();
    }

    private static String get(String path) {
        return RestClient.create()
                .get()
                .uri("http://127.0.0.1:" + port + path)
                .retrieve()
                .body(String.class);
    }

    private static Object nextEvent() throws InterruptedException {
        return shop.getBean(Shop.class).events.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void aRecordAndAValueFollowARelease() throws Exception {
        assertThat(get("/greeting")).isEqualTo("hello 1");
        release("greeting: hi\nlimits:\n  per-second: 2\n");
        assertThat(((AlthingConfigChanged) nextEvent()).changed()).containsExactly("greeting", "limits.per-second");
        assertThat(get("/greeting")).isEqualTo("hi 2");
    }

    @Test
    void theActuatorShowsHealthAndMetrics() {
        assertThat(get("/actuator/health/althing")).contains("\"status\":\"UP\"", "preferred");
        assertThat(get("/actuator/metrics")).contains("althing.client.requests", "althing.client.grants");
    }

    @Test
    void aTransactionFollowsACallThroughTheLoadBalancer() throws Exception {
        DiscoveryClient discovery = shop.getBean(DiscoveryClient.class);
        Polling.await(
                "the shop is registered",
                TIMEOUT,
                () -> !discovery.getInstances("shop").isEmpty());
        assertThat(discovery.getInstances("shop").getFirst().getUri()).hasToString("http://127.0.0.1:" + port);
        assertThat(shop.getBeansOfType(DatabaseBarrier.class)).hasSize(1);
        shop.getBean(Shop.Orders.class).order();
        assertThat(nextEvent()).isEqualTo("sold " + new Shop.Order("book", LocalDate.EPOCH));
    }

    @Test
    void aListenerReadsJsonWithJackson2() throws Exception {
        althing.topic("orders")
                .publish(NewMessage.of("{\"item\": \"pen\", \"day\": \"1970-01-01\"}"))
                .await();
        assertThat(nextEvent()).isEqualTo(new Shop.Order("pen", LocalDate.EPOCH));
    }

    @Test
    void aLockOfSpringIntegrationExcludesOtherClients() throws Exception {
        Lock lock = shop.getBean(LockRegistry.class).obtain("stock");
        Lock other = althing.locks().lock("spring-integration/stock").asLock();
        lock.lock();
        assertThat(other.tryLock()).isFalse();
        assertThat(shop.getBean(RegistryLocks.class).fence("stock")).isNotNull();
        assertThat(get("/actuator/althinglocks")).contains("spring-integration/stock");
        lock.unlock();
        assertThat(other.tryLock()).isTrue();
        other.unlock();
    }

    @Test
    void shedLockGivesALockOnce() {
        var job = new LockConfiguration(Instant.now(), "job", Duration.ofMinutes(5), Duration.ZERO);
        assertThat(shop.getBean(LockProvider.class).lock(job)).isPresent();
        assertThat(shop.getBean(LockProvider.class).lock(job)).isEmpty();
    }

    @Test
    void theOnlyInstanceBecomesTheLeader() {
        Polling.await("the method of the leader runs", TIMEOUT, () -> {
            shop.getBean(Shop.Orders.class).report();
            return shop.getBean(Shop.class).events.remove("report");
        });
    }
}
