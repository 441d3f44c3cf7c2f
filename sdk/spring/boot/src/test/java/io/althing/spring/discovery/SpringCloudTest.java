package io.althing.spring.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.Althing;
import io.althing.client.discovery.InstanceOptions;
import io.althing.client.discovery.ServiceView;
import io.althing.spring.boot.Contexts;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.loadbalancer.DefaultRequest;
import org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.SmartLifecycle;

@AlthingTest
class SpringCloudTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int PORT = 8080;

    /// Stops in the phase in which a web server begins to reject requests.
    private record WebServerShutdown(Runnable onStop) implements SmartLifecycle {
        @Override
        public void start() {}

        @Override
        public void stop() {
            onStop.run();
        }

        @Override
        public boolean isRunning() {
            return true;
        }

        @Override
        public int getPhase() {
            return WebServerApplicationContext.GRACEFUL_SHUTDOWN_PHASE;
        }
    }

    private static ApplicationContextRunner application(TestCluster cluster, String name) {
        return Contexts.of(cluster)
                .withPropertyValues(
                        "spring.application.name=" + name,
                        "althing.registration.host=10.0.0.7",
                        "althing.registration.labels.zone=a");
    }

    @Test
    void anApplicationIsRegisteredWithItsWebServerAndDrainedOnShutdown(TestCluster cluster) {
        try (Althing althing = cluster.connect()) {
            ServiceView view = althing.services().subscribe("shop");
            List<String> events = new CopyOnWriteArrayList<>();
            view.onChange(_ -> view.all().forEach(instance -> events.add("caller sees " + instance.state())));
            var webServer = new WebServerShutdown(() -> events.add("web server stops, available: "
                    + althing.services().instances("shop").await().stream().anyMatch(each -> each.isAvailable())));
            ApplicationContextRunner shop = application(cluster, "shop")
                    .withPropertyValues("althing.registration.drain-timeout=" + TIMEOUT, "local.server.port=" + PORT)
                    .withBean(WebServerShutdown.class, () -> webServer);
            shop.run(context -> {
                assertThat(context).hasNotFailed();
                CompletableFuture<Void> registered = new CompletableFuture<>();
                view.onChange(instances -> {
                    if (!instances.isEmpty()) {
                        registered.complete(null);
                    }
                });
                registered.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                assertThat(view.pick().address()).isEqualTo("10.0.0.7:" + PORT);
                assertThat(view.pick().zone()).isEqualTo("a");
                AlthingServiceRegistry registry = context.getBean(AlthingServiceRegistry.class);
                AlthingAutoServiceRegistration own = context.getBean(AlthingAutoServiceRegistration.class);
                assertThat(registry.<String>getStatus(own.getRegistration())).isEqualTo("UP");
            });
            assertThat(events).containsSubsequence("caller sees DRAINING", "web server stops, available: false");
            assertThat(althing.services().names().await()).doesNotContain("shop");
        }
    }

    @Test
    void springCloudFindsServices(TestCluster cluster) {
        try (Althing althing = cluster.connect()) {
            althing.services()
                    .register(InstanceOptions.of("stock", "10.0.0.8", 80))
                    .started()
                    .await();
            application(cluster, "caller").run(context -> {
                DiscoveryClient client = context.getBean(DiscoveryClient.class);
                assertThat(client.getServices())
                        .as("the caller has no web server")
                        .contains("stock")
                        .doesNotContain("caller");
                assertThat(client.getInstances("stock"))
                        .singleElement()
                        .satisfies(each -> assertThat(each.getUri()).hasToString("http://10.0.0.8:80"));
                assertThat(context.getBean(ReactiveDiscoveryClient.class)
                                .getInstances("stock")
                                .collectList()
                                .block(TIMEOUT))
                        .hasSize(1);
                ServiceViews views = context.getBean(ServiceViews.class);
                assertThat(new AlthingInstanceListSupplier("stock", views).get().blockFirst(TIMEOUT))
                        .extracting(ServiceInstance::getHost)
                        .containsExactly("10.0.0.8");
                assertThat(new AlthingLoadBalancer("stock", views)
                                .choose(new DefaultRequest<>())
                                .block(TIMEOUT)
                                .getServer()
                                .getPort())
                        .isEqualTo(80);
            });
        }
    }

    @Test
    void springCloudsLoadBalancerChoosesFromTheRegistry(TestCluster cluster) {
        application(cluster, "caller")
                .withConfiguration(AutoConfigurations.of(LoadBalancerAutoConfiguration.class))
                .run(context -> {
                    LoadBalancerClientFactory factory = context.getBean(LoadBalancerClientFactory.class);
                    assertThat(factory.getInstance("stock")).isInstanceOf(AlthingLoadBalancer.class);
                    assertThat(factory.getInstance("stock", ServiceInstanceListSupplier.class))
                            .isInstanceOf(AlthingInstanceListSupplier.class)
                            .extracting(ServiceInstanceListSupplier::getServiceId)
                            .isEqualTo("stock");
                });
    }
}
