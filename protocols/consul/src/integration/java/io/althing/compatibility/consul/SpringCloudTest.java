package io.althing.compatibility.consul;

import static org.assertj.core.api.Assertions.assertThat;

import com.ecwid.consul.v1.ConsulClient;
import io.althing.client.Althing;
import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigName;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/// Applications with Spring Cloud Consul and Spring Cloud Config, which have clients of their own.
class SpringCloudTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private static TestCluster cluster;

    @BeforeAll
    static void startCluster() {
        cluster = TestCluster.inJvm(3).withProtocols("consul").startAll();
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @SpringBootApplication
    @RestController
    static class Shop {
        /// Members request it to check the health.
        @GetMapping("/up")
        String up() {
            return "up";
        }
    }

    @Test
    @Tag("thorough")
    void anApplicationReadsItsConfigurationAndRegistersItself() {
        int port = cluster.protocolPort(cluster.leader(), "consul");
        ConsulClient consul = new ConsulClient("127.0.0.1", port);
        consul.setKVValue("config/shop/currency", "EUR");
        try (ConfigurableApplicationContext shop = start(port)) {
            assertThat(shop.getEnvironment().getProperty("currency")).isEqualTo("EUR");
            DiscoveryClient services = shop.getBean(DiscoveryClient.class);
            Polling.await(
                    "the application finds itself",
                    LIMIT,
                    () -> !instances(services).isEmpty());
            assertThat(instances(services).getFirst().getPort())
                    .isEqualTo(shop.getEnvironment().getProperty("local.server.port", Integer.class));
            assertThat(services.getServices()).contains("shop");

            consul.setKVValue("config/shop/currency", "CHF");
            Polling.await(
                    "the application reads the new configuration",
                    LIMIT,
                    () -> "CHF".equals(shop.getEnvironment().getProperty("currency")));
        }
        assertThat(consul.getAgentServices().getValue()).doesNotContainKey("shop-1");
    }

    @Test
    void aClientOfSpringCloudConfigContinuesWithoutTheLeader() {
        int leader = cluster.leader();
        // The client tries the addresses in this order.
        String uris = IntStream.range(0, cluster.size())
                .mapToObj(i -> cluster.endpoint((leader + i) % cluster.size()) + "/config")
                .collect(Collectors.joining(","));
        try (Althing operator = cluster.connect()) {
            publish(operator, "application", "currency=EUR\nlanguage=de");
            publish(operator, "orders", "currency=CHF");
            try (ConfigurableApplicationContext orders = startWithConfigClient(uris)) {
                assertThat(orders.getEnvironment().getProperty("currency")).isEqualTo("CHF");
                assertThat(orders.getEnvironment().getProperty("language")).isEqualTo("de");

                cluster.stop(leader);
                publish(operator, "orders", "currency=USD");
                assertThat(orders.getBean(ContextRefresher.class).refresh()).contains("currency");
                assertThat(orders.getEnvironment().getProperty("currency")).isEqualTo("USD");
            }
            try (ConfigurableApplicationContext later = startWithConfigClient(uris)) {
                assertThat(later.getEnvironment().getProperty("currency")).isEqualTo("USD");
            }
        }
    }

    private static void publish(Althing althing, String application, String text) {
        var name = ConfigName.of(application, "application");
        var file = new ConfigFile(ConfigFile.Format.PROPERTIES, text);
        althing.configAdmin()
                .publish(List.of(new ConfigAdmin.Publication(name, file, ConfigAdmin.ANY)), "a test")
                .await();
    }

    private static ConfigurableApplicationContext startWithConfigClient(String uris) {
        return new SpringApplicationBuilder(Shop.class)
                .web(WebApplicationType.NONE)
                .run(
                        "--spring.application.name=orders",
                        "--spring.config.import=configserver:",
                        "--spring.cloud.config.uri=" + uris,
                        "--spring.cloud.consul.enabled=false");
    }

    private static List<ServiceInstance> instances(DiscoveryClient services) {
        return services.getInstances("shop");
    }

    private static ConfigurableApplicationContext start(int consulPort) {
        return new SpringApplicationBuilder(Shop.class)
                .properties(Map.of(
                        "spring.application.name", "shop",
                        "server.port", "0",
                        "spring.config.import", "consul:127.0.0.1:" + consulPort,
                        // The application waits for changes of one prefix after the other.
                        "spring.cloud.consul.config.watch.wait-time", "1",
                        "spring.cloud.consul.host", "127.0.0.1",
                        "spring.cloud.consul.port", consulPort,
                        "spring.cloud.consul.discovery.instance-id", "shop-1",
                        "spring.cloud.consul.discovery.hostname", "127.0.0.1",
                        "spring.cloud.consul.discovery.health-check-path", "/up",
                        "spring.cloud.consul.discovery.health-check-interval", "1s"))
                // With the client of Spring Cloud Config on the class path, Spring Cloud Consul creates
                // its own client only if the second property is true.
                .run("--spring.cloud.config.enabled=false", "--spring.cloud.config.discovery.enabled=true");
    }
}
