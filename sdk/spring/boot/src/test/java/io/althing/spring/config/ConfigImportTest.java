package io.althing.spring.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.client.Althing;
import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.ConfigAdmin.Publication;
import io.althing.client.config.ConfigChange;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigFile.Format;
import io.althing.client.config.ConfigName;
import io.althing.spring.boot.Contexts;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.FreePorts;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.config.ConfigDataResourceNotFoundException;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;

@AlthingTest
@Timeout(120)
class ConfigImportTest {
    private static final int WAIT_SECONDS = 60;

    @ConfigurationProperties("pool")
    public static class Pool {
        private int size = 1;
        private String name = "none";

        public int getSize() {
            return size;
        }

        public void setSize(int size) {
            this.size = size;
        }

        public String getName() {
            return name;
        }

        public void setName(String name) {
            this.name = name;
        }
    }

    /// Counts how often it is bound.
    @ConfigurationProperties("cache")
    public static class Cache {
        private int bindings;

        public void setSize(int size) {
            bindings++;
        }
    }

    @ConfigurationProperties("limits")
    record Limits(
            @DefaultValue("1") int perSecond, @DefaultValue List<String> hosts) {
        Limits {
            if (perSecond < 1) {
                throw new IllegalArgumentException("per-second must be positive");
            }
        }
    }

    static class Greeter {
        final String fixed;

        @Value("${greeting:none}")
        volatile String greeting;

        volatile Duration timeout;

        Greeter(@Value("${greeting:none}") String fixed) {
            this.fixed = fixed;
        }

        @Value("${timeout:1s}")
        void setTimeout(Duration other) {
            timeout = other;
        }
    }

    @RefreshScope
    static class Banner {
        private final String text;

        Banner(@Value("${greeting:none}") String text) {
            this.text = text;
        }

        public String text() {
            return text;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableConfigurationProperties({Pool.class, Cache.class, Limits.class})
    @Import({Greeter.class, Banner.class})
    @ImportAutoConfiguration(RefreshAutoConfiguration.class)
    static class Application {
        final BlockingQueue<AlthingConfigChanged> changes = new LinkedBlockingQueue<>();

        @EventListener
        void changed(AlthingConfigChanged change) {
            changes.add(change);
        }
    }

    private static ConfigurableApplicationContext run(TestCluster cluster, String... arguments) {
        return run(Contexts.endpoints(cluster), arguments);
    }

    private static ConfigurableApplicationContext run(String endpoints, String... arguments) {
        SpringApplication application = new SpringApplication(Application.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--althing.endpoints=" + endpoints);
        return application.run(all.toArray(String[]::new));
    }

    private static void publish(Althing althing, ConfigName name, Format format, String text) {
        althing.configAdmin()
                .publish(List.of(new Publication(name, new ConfigFile(format, text), ConfigAdmin.ANY)), "")
                .await();
    }

    @Test
    @Tag("extended")
    void importedValuesAreBoundAgainWhenTheyChange(TestCluster cluster, Althing althing) throws Exception {
        ConfigName name = ConfigName.of("shop", "application");
        publish(althing, name, Format.PROPERTIES, "pool.size=5\npool.name=a\nother=1\ncache.size=3");
        publish(althing, name.environment("test"), Format.YAML, "pool:\n  size: 7\n");
        try (ConfigurableApplicationContext context = run(
                cluster,
                "--spring.application.name=shop",
                "--spring.profiles.active=test",
                "--spring.config.import=althing:")) {
            Pool pool = context.getBean(Pool.class);
            int bindings = context.getBean(Cache.class).bindings;
            assertThat(pool.getSize()).isEqualTo(7);
            assertThat(pool.getName()).isEqualTo("a");

            BlockingQueue<AlthingConfigChanged> changes = context.getBean(Application.class).changes;
            publish(althing, name.environment("test"), Format.YAML, "pool:\n  size: 8\n");
            assertThat(changes.poll(WAIT_SECONDS, TimeUnit.SECONDS).keys()).containsExactly("pool.size");
            assertThat(pool.getSize()).isEqualTo(8);

            publish(althing, name.environment("test"), Format.YAML, "pool:\n  size: many\n");
            publish(althing, name, Format.PROPERTIES, "pool.size=5\nother=2\ncache.size=3");
            assertThat(changes.poll(WAIT_SECONDS, TimeUnit.SECONDS).keys())
                    .containsExactlyInAnyOrder("pool.name", "other");
            assertThat(pool.getSize()).isEqualTo(8);
            assertThat(pool.getName()).isEqualTo("none");
            assertThat(context.getEnvironment().getProperty("other")).isEqualTo("2");
            assertThat(context.getBean(Cache.class).bindings)
                    .as("a bean that no change touches")
                    .isEqualTo(bindings);
        }
    }

    private static AlthingConfigChanged nextChange(ConfigurableApplicationContext context) throws InterruptedException {
        return context.getBean(Application.class).changes.poll(WAIT_SECONDS, TimeUnit.SECONDS);
    }

    @Test
    @Tag("extended")
    void recordsAndValuesFollowReleases(TestCluster cluster, Althing althing) throws Exception {
        ConfigName name = ConfigName.of("live", "application");
        publish(althing, name, Format.YAML, "base: 5\nlimits.per-second: ${base}\ngreeting: hello\ntimeout: 2s\n");
        try (ConfigurableApplicationContext context = run(cluster, "--spring.config.import=althing:live")) {
            LiveProperties live = context.getBean(LiveProperties.class);
            Greeter greeter = context.getBean(Greeter.class);
            Banner banner = context.getBean(Banner.class);
            assertThat(live.get(Limits.class).perSecond()).isEqualTo(5);
            assertThat(banner.text()).isEqualTo("hello");

            publish(althing, name, Format.YAML, "base: 6\nlimits.per-second: ${base}\ngreeting: hi\nmore: [a]\n");
            AlthingConfigChanged change = nextChange(context);
            assertThat(change.added()).containsExactly("more[0]");
            assertThat(change.changed()).containsExactly("base", "greeting");
            assertThat(change.removed()).containsExactly("timeout");
            assertThat(change.items()).containsEntry("base", new ConfigChange.Item("5", "6"));
            assertThat(live.get(Limits.class).perSecond()).isEqualTo(6);
            assertThat(greeter.greeting).isEqualTo("hi");
            assertThat(greeter.timeout).hasSeconds(1);
            assertThat(greeter.fixed).isEqualTo("hello");
            assertThat(banner.text()).isEqualTo("hi");

            Object source = context.getEnvironment().getPropertySources().get("althing:" + name.path());
            context.getBean(ContextRefresher.class).refresh();
            assertThat(context.getEnvironment().getPropertySources().get("althing:" + name.path()))
                    .as("after /actuator/refresh")
                    .isNotNull()
                    .isSameAs(source);
            publish(althing, name, Format.JSON, "{\n\t\"limits\": {\"per-second\": 7, \"hosts\": [\"a\"]}\n}");
            assertThat(nextChange(context).added()).containsExactly("limits.hosts[0]");
            assertThat(live.get(Limits.class)).isEqualTo(new Limits(7, List.of("a")));
            assertThat(greeter.greeting).isEqualTo("none");
        }
    }

    @Test
    void aReleaseThatARecordOrAValueRefusesChangesNothing(TestCluster cluster, Althing althing) {
        ConfigName name = ConfigName.of("refused", "application");
        publish(althing, name, Format.PROPERTIES, "greeting=hello");
        try (ConfigurableApplicationContext context = run(cluster, "--spring.config.import=althing:refused")) {
            Map<String, String> reasons = Map.of(
                    "limits.per-second=0", "Limits",
                    "limits.per-second=2\ntimeout=s3cret", "needs a value of the type Duration for ${timeout:1s}");
            reasons.forEach((text, reason) -> {
                publish(althing, name, Format.PROPERTIES, "greeting=hi\npool.size=2\n" + text);
                Polling.await(
                        "the cluster knows why the release is refused",
                        Duration.ofSeconds(WAIT_SECONDS),
                        () -> althing.configAdmin().describe(name).await().clients().stream()
                                .anyMatch(client -> client.status().equals("REFUSED")
                                        && client.message().contains(reason)
                                        && !client.message().contains("s3cret")));
                assertThat(context.getBean(Greeter.class).greeting).isEqualTo("hello");
                assertThat(context.getBean(Pool.class).getSize()).isEqualTo(1);
                assertThat(context.getBean(LiveProperties.class)
                                .get(Limits.class)
                                .perSecond())
                        .isEqualTo(1);
            });
        }
    }

    @Test
    @Tag("extended")
    void anApplicationStartsOnItsSnapshotWithoutTheCluster(TestCluster cluster, Althing althing, @TempDir Path folder)
            throws Exception {
        publish(althing, ConfigName.of("offline", "application"), Format.PROPERTIES, "pool.size=9");
        String[] arguments = {
            "--spring.application.name=offline",
            "--spring.config.import=althing:",
            "--althing.config.snapshots=" + folder
        };
        try (ConfigurableApplicationContext context = run(cluster, arguments)) {
            // The snapshot of a release is written before the next one is applied.
            publish(althing, ConfigName.of("offline", "application"), Format.PROPERTIES, "pool.size=9\nother=1");
            assertThat(context.getBean(Application.class).changes.poll(WAIT_SECONDS, TimeUnit.SECONDS))
                    .isNotNull();
        }

        try (ConfigurableApplicationContext context =
                run("127.0.0.1:" + FreePorts.take(1).get(0), arguments)) {
            assertThat(context.getBean(Pool.class).getSize()).isEqualTo(9);
        }
    }

    @Test
    @Tag("extended")
    void aMissingNamespaceStopsTheStartUnlessItIsOptional(TestCluster cluster, Althing althing) throws Exception {
        assertThatThrownBy(() -> run(cluster, "--spring.config.import=althing:missing"))
                .isInstanceOf(ConfigDataResourceNotFoundException.class)
                .hasMessageContaining("application missing");
        try (ConfigurableApplicationContext context = run(cluster, "--spring.config.import=optional:althing:missing")) {
            assertThat(context.getBean(Pool.class).getSize()).isEqualTo(1);
            publish(althing, ConfigName.of("missing", "application"), Format.PROPERTIES, "pool.size=2");
            assertThat(nextChange(context).added()).containsExactly("pool.size");
            assertThat(context.getBean(Pool.class).getSize()).isEqualTo(2);
        }
    }

    @Test
    void aDocumentForAnotherProfileIsNotApplied(TestCluster cluster, Althing althing) {
        String text = "pool.size: 2\n---\nspring.config.activate.on-profile: production\npool.size: 3\n";
        publish(althing, ConfigName.of("documents", "application"), Format.YAML, text);
        assertThatThrownBy(() ->
                        run(cluster, "--spring.config.import=althing:documents").close())
                .hasStackTraceContaining("environment of its own");
    }
}
