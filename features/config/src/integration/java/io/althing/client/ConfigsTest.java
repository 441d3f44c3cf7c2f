package io.althing.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.ConfigAdmin.CanaryRule;
import io.althing.client.config.ConfigAdmin.ClientState;
import io.althing.client.config.ConfigAdmin.Publication;
import io.althing.client.config.ConfigChange;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigName;
import io.althing.client.config.ConfigOptions;
import io.althing.client.config.ConfigParser;
import io.althing.client.config.ConfigView;
import io.althing.client.error.NotFoundException;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@AlthingTest(members = 3)
@Timeout(120)
class ConfigsTest {
    private static final int WAIT_SECONDS = 60;

    private record Limits(int perSecond, Duration timeout) {
        Limits {
            if (perSecond < 1) {
                throw new IllegalArgumentException("per-second must be positive");
            }
        }
    }

    @BeforeEach
    void everyMemberRuns(TestCluster cluster) {
        for (int member = 0; member < cluster.size(); member++) {
            cluster.restart(member);
        }
        cluster.leader();
    }

    private static long publish(Althing althing, ConfigName name, String text) {
        var file = new ConfigFile(ConfigFile.Format.PROPERTIES, text);
        return althing.configAdmin()
                .publish(List.of(new Publication(name, file, ConfigAdmin.ANY)), "a test")
                .await();
    }

    private static List<ClientState> clients(Althing althing, ConfigName name) {
        return althing.configAdmin().describe(name).await().clients();
    }

    @Test
    void aProgramGetsTypedValuesAndKeepsTheLastOneThatItAccepts(TestCluster cluster) throws Exception {
        var name = ConfigName.of("typed", "limits");
        try (Althing operator = cluster.connect();
                Althing program = cluster.connect()) {
            publish(operator, name, "per-second=10\ntimeout=2s\n");
            ConfigView<Limits> view = program.configs()
                    .subscribe(
                            name,
                            ConfigParser.record(Limits.class),
                            ConfigOptions.defaults().client("pod-1"));
            assertThat(view.get()).isEqualTo(new Limits(10, Duration.ofSeconds(2)));
            BlockingQueue<ConfigChange<Limits>> changes = new LinkedBlockingQueue<>();
            view.onChange(changes::add);
            assertThat(changes.poll(WAIT_SECONDS, TimeUnit.SECONDS).before()).isNull();

            long refused = publish(operator, name, "per-second=0\ntimeout=2s\n");
            Waiting.until(() -> clients(operator, name).stream()
                    .anyMatch(each -> each.release() == refused
                            && each.client().equals("pod-1")
                            && each.status().equals("REFUSED")
                            && each.message().equals("per-second must be positive")));
            assertThat(view.get().perSecond()).isEqualTo(10);

            long accepted = publish(operator, name, "per-second=20\ntimeout=2s\n");
            ConfigChange<Limits> change = changes.poll(WAIT_SECONDS, TimeUnit.SECONDS);
            assertThat(change.before().perSecond()).isEqualTo(10);
            assertThat(change.now().perSecond()).isEqualTo(20);
            assertThat(change.items()).containsOnly(Map.entry("per-second", new ConfigChange.Item("10", "20")));
            assertThat(change.release()).isEqualTo(accepted);
            Waiting.until(() -> clients(operator, name).stream()
                    .anyMatch(
                            each -> each.release() == accepted && each.status().equals("APPLIED")));
        }
        try (Althing operator = cluster.connect()) {
            // The report ends with the client.
            Waiting.until(() -> clients(operator, name).isEmpty());
        }
    }

    @Test
    void listenersGetTheDifferenceOfYamlAndJson(Althing althing) throws Exception {
        var name = ConfigName.of("difference", "routes");
        BlockingQueue<ConfigChange<String>> changes = new LinkedBlockingQueue<>();
        Consumer<ConfigFile> release = file -> althing.configAdmin()
                .publish(List.of(new ConfigAdmin.Publication(name, file, ConfigAdmin.ANY)), "")
                .await();
        release.accept(new ConfigFile(ConfigFile.Format.YAML, "pool: {size: 1, name: a}\nhosts: [a]"));
        try (var view = althing.configs().subscribe(name, ConfigParser.text())) {
            view.onChange(changes::add);
            assertThat(changes.poll(WAIT_SECONDS, TimeUnit.SECONDS).added())
                    .containsExactly("hosts[0]", "pool.name", "pool.size");

            release.accept(
                    new ConfigFile(ConfigFile.Format.JSON, "{\"pool\": {\"size\": 2}, \"hosts\": [\"a\", \"b\"]}"));
            ConfigChange<String> change = changes.poll(WAIT_SECONDS, TimeUnit.SECONDS);
            assertThat(change.added()).containsExactly("hosts[1]");
            assertThat(change.changed()).containsExactly("pool.size");
            assertThat(change.removed()).containsExactly("pool.name");
            assertThat(change.items()).containsEntry("pool.size", new ConfigChange.Item("1", "2"));
        }
    }

    @Test
    void aProgramSeesAllChangesWhenMembersFail(TestCluster cluster) {
        var name = ConfigName.of("failover", "application");
        try (Althing operator = cluster.connect();
                Althing program = cluster.connect()) {
            publish(operator, name, "a=1");
            var view = program.configs().subscribe(name, ConfigParser.items());
            assertThat(view.get()).containsEntry("a", "1");
            cluster.stop(cluster.leader());
            publish(operator, name, "a=2");
            Waiting.until(() -> view.get().get("a").equals("2"));
            everyMemberRuns(cluster);
            cluster.stop(Clients.preferred(program));
            publish(operator, name, "a=3");
            Waiting.until(() -> view.get().get("a").equals("3"));
        }
    }

    @Test
    @Tag("extended")
    void aProgramStartsFromItsSnapshotWhileTheClusterIsDown(TestCluster cluster, @TempDir Path folder) {
        var name = ConfigName.of("snapshot", "application");
        var options = ConfigOptions.defaults().snapshots(folder, "s3cret").snapshotAfter(Duration.ofMillis(100));
        try (Althing operator = cluster.connect()) {
            publish(operator, name, "a=1");
            operator.configs().subscribe(name, ConfigParser.text(), options).get();
        }
        assertThat(folder).as("when the client is closed").isDirectoryContaining("glob:**.config");
        for (int member = 0; member < cluster.size(); member++) {
            cluster.stop(member);
        }
        try (Althing program =
                cluster.connect(AlthingOptions.defaults().lazily().timeout(Duration.ofSeconds(WAIT_SECONDS)))) {
            var view = program.configs().subscribe(name, ConfigParser.text(), options);
            assertThat(view.get()).isEqualTo("a=1");
            assertThat(view.isFromSnapshot()).isTrue();
            var other =
                    program.configs().subscribe(name, ConfigParser.text(), options.snapshots(folder, "another secret"));
            everyMemberRuns(cluster);
            assertThat(other.get()).isEqualTo("a=1");
            assertThat(other.isFromSnapshot()).isFalse();
            publish(program, name, "a=2");
            Waiting.until(() -> view.get().equals("a=2") && !view.isFromSnapshot());
        }
    }

    @Test
    void aCanaryIsHaltedWhenItsClientRefusesIt(TestCluster cluster) {
        var name = ConfigName.of("canary", "application");
        try (Althing operator = cluster.connect();
                Althing program = cluster.connect()) {
            publish(operator, name, "per-second=10\ntimeout=1s");
            var blue = program.configs()
                    .subscribe(
                            name,
                            ConfigParser.items(),
                            ConfigOptions.defaults().client("pod-1").labels("blue"));
            blue.onChange(change -> {
                if (change.now().get("per-second").equals("5")) {
                    throw new IllegalStateException("the pool is too small");
                }
            });
            assertThat(blue.get()).containsEntry("per-second", "10");
            var rule = new CanaryRule(List.of(), List.of("blue"), List.of(), 0);
            var file = new ConfigFile(ConfigFile.Format.PROPERTIES, "per-second=5\ntimeout=1s");
            operator.configAdmin()
                    .startCanary(name, "canary", file, rule, 1, Duration.ZERO, "smaller")
                    .await();
            Waiting.until(() -> operator.configAdmin()
                    .describe(name)
                    .await()
                    .canaries()
                    .getFirst()
                    .haltReason()
                    .contains("the pool is too small"));
            Waiting.until(() -> blue.get().get("per-second").equals("10"));
        }
    }

    @Test
    void aMissingFileIsAnErrorUntilItIsReleased(TestCluster cluster) {
        var name = ConfigName.of("missing", "application");
        try (Althing althing = cluster.connect()) {
            var view = althing.configs().subscribe(name, ConfigParser.text());
            assertThatThrownBy(view::get).isInstanceOf(NotFoundException.class).hasMessageContaining(name.path());
            publish(althing, name, "a=1");
            Waiting.until(() -> view.release() > 0);
            assertThat(view.get()).isEqualTo("a=1");
            althing.configAdmin().remove(name, "").await();
            assertThatThrownBy(() -> althing.configs().read(name).await()).isInstanceOf(NotFoundException.class);
            assertThat(view.get()).isEqualTo("a=1");
        }
    }
}
