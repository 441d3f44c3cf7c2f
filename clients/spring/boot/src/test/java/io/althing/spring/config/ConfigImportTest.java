package io.althing.spring.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.client.Althing;
import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.ConfigAdmin.Publication;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigFile.Format;
import io.althing.client.config.ConfigName;
import io.althing.spring.boot.Contexts;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.FreePorts;
import io.althing.testkit.TestCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.context.config.ConfigDataResourceNotFoundException;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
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

    @Configuration(proxyBeanMethods = false)
    @EnableConfigurationProperties({Pool.class, Cache.class})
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

    @Test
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
    void aMissingNamespaceStopsTheStartUnlessItIsOptional(TestCluster cluster) {
        assertThatThrownBy(() -> run(cluster, "--spring.config.import=althing:missing"))
                .isInstanceOf(ConfigDataResourceNotFoundException.class)
                .hasMessageContaining("application missing");
        try (ConfigurableApplicationContext context = run(cluster, "--spring.config.import=optional:althing:missing")) {
            assertThat(context.getBean(Pool.class).getSize()).isEqualTo(1);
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
