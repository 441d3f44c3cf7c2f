package io.althing.server.initial;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.cli.CliRunner;
import io.althing.cli.migrate.load.InitialContent;
import io.althing.cli.migrate.load.InitialPath;
import io.althing.node.StorageQuota;
import io.althing.platform.error.Outcomes;
import io.althing.platform.migration.InitialDataWriter;
import io.althing.platform.migration.InitialDataWriter.Position;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `serve --init`, and `ctl migrate from` with the same files.
@Timeout(180)
@Tag("extended")
class InitialLoadTest {
    private static final InitialDataWriter.Progress PROGRESS = InitialPlan.writer(InitialDataWriter.Progress.class);
    private static final String NACOS_FILE = "/nacos/v1/cs/configs?group=DEFAULT_GROUP&dataId=";

    @TempDir
    Path folder;

    /// The flags that the members get at their next start.
    private final List<String> flags = new ArrayList<>();

    private Path files;

    @BeforeEach
    void writeFiles() throws IOException {
        files = Files.createDirectory(folder.resolve("files"));
        Files.writeString(files.resolve("nacos.sql"), """
                INSERT INTO config_info (data_id, group_id, tenant_id, content, type)
                  VALUES ('a.yml', 'DEFAULT_GROUP', 'dev', 'name: \\'订单\\'\\r\\n  - invalid: [', 'yaml');
                INSERT INTO config_info_tag (data_id, group_id, tenant_id, tag_id, content)
                  VALUES ('a.yml', 'DEFAULT_GROUP', 'dev', 'x', 'for x'),
                    ('a.yml', 'DEFAULT_GROUP', 'dev', 'y', 'for y');
                INSERT INTO tenant_info (kp, tenant_id, tenant_name) VALUES ('1', 'dev', 'Development');
                """);
        Files.writeString(files.resolve("apollo.sql"), """
                INSERT INTO Namespace (AppId, NamespaceName) VALUES ('shop', 'application');
                INSERT INTO Item (NamespaceId, `Key`, Value) VALUES (1, 'timeout', '100');
                INSERT INTO `Release` (AppId, NamespaceName, Configurations)
                  VALUES ('shop', 'application', '{"timeout":"100"}');
                INSERT INTO AccessKey (AppId, Secret, IsEnabled) VALUES ('other', 'secret', 1);
                """);
        Files.writeString(files.resolve("b.properties"), "b=1");
        Files.writeString(files.resolve("kv.json"), "[{\"key\": \"k\", \"flags\": 7, \"value\": \"dg==\"}]");
        Files.writeString(files.resolve("topics.txt"), "orders queues=4 type=ordered\n");
        zip("nacos.zip", "DEFAULT_GROUP/c.txt", "exported");
        zip("apollo.zip", "pay/DEV/pay+default+application.properties", "[{\"key\": \"fee\", \"value\": \"2\"}]");
        flags.add("--init=" + files);
    }

    private void zip(String name, String entry, String text) throws IOException {
        try (var zip = new ZipOutputStream(Files.newOutputStream(files.resolve(name)))) {
            zip.putNextEntry(new ZipEntry(entry));
            zip.write(text.getBytes(UTF_8));
        }
    }

    private TestCluster cluster(int members) {
        return TestCluster.inJvm(members)
                .withProtocols("nacos", "apollo", "consul")
                .withFlags(_ -> flags);
    }

    private static String get(TestCluster cluster, int member, String protocol, String path) {
        URI uri = URI.create("http://127.0.0.1:" + cluster.protocolPort(member, protocol) + path);
        try (InputStream in = uri.toURL().openStream()) {
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void assertHasFiles(TestCluster cluster, int member) {
        assertThat(get(cluster, member, "nacos", NACOS_FILE + "a.yml&tenant=dev"))
                .isEqualTo("name: '订单'\r\n  - invalid: [");
        assertThat(get(cluster, member, "nacos", NACOS_FILE + "b.properties")).isEqualTo("b=1");
        assertThat(get(cluster, member, "nacos", NACOS_FILE + "c.txt")).isEqualTo("exported");
        assertThat(get(cluster, member, "nacos", "/nacos/v1/console/namespaces"))
                .contains("Development");
        assertThat(get(cluster, member, "apollo", "/configs/shop/default/application"))
                .contains("{\"timeout\":\"100\"}");
        assertThat(get(cluster, member, "apollo", "/dev/configs/pay/default/application"))
                .contains("{\"fee\":\"2\"}");
        assertThat(get(cluster, member, "consul", "/v1/kv/k")).contains("\"Flags\":7", "dg==");
        try (var althing = cluster.connect()) {
            assertThat(althing.messagingAdmin()
                            .topic("orders")
                            .await()
                            .settings()
                            .queues())
                    .isEqualTo(4);
            assertThat(althing.kv().get("apollo-access-key/default/other/1").await())
                    .isPresent();
        }
    }

    private static void restart(TestCluster cluster, int member) {
        cluster.stop(member);
        cluster.restart(member);
        cluster.awaitServing(member);
    }

    private InitialPlan plan() throws IOException {
        var names = new InitialContent.Names("default", "default", "default");
        return InitialPlan.of(
                InitialContent.read(List.of(InitialPath.parse(files.toString())), names), 1 << 20, StorageQuota.NONE);
    }

    private static CommandResult writeStep(TestCluster cluster, InitialPlan plan, int step) {
        var from = new Position(plan.digest(), step, plan.steps().size());
        var batch =
                new Command.Batch(List.of(PROGRESS.advance(from), plan.steps().get(step)));
        return InitialPlan.accepted(
                Outcomes.<CommandResult>of(done -> cluster.member(0).write(batch, done))
                        .join());
    }

    @Test
    @Tag("thorough")
    void threeMembersLoadOnceAndNeverAgain() throws IOException {
        try (var cluster = cluster(3).startAll()) {
            IntStream.range(0, 3).forEach(member -> assertHasFiles(cluster, member));
            assertThat(get(cluster, 0, "nacos", NACOS_FILE + "a.yml&tenant=dev&tag=y"))
                    .isEqualTo("for y");
            try (var althing = cluster.connect()) {
                althing.kv().put("apollo-access-key/default/other/1", "changed").await();
            }
            // A slow member may still propose any step.
            InitialPlan plan = plan();
            for (int step = 0; step < plan.steps().size(); step++) {
                int late = step;
                assertThatThrownBy(() -> writeStep(cluster, plan, late)).hasMessageContaining("at another step");
            }
            Files.writeString(files.resolve("nacos.sql"), "no longer valid");
            restart(cluster, 1);
            assertHasFiles(cluster, 1);
            assertThat(CliRunner.of(cluster)
                            .run("get", "apollo-access-key/default/other/1")
                            .out())
                    .contains("changed");
        }
    }

    @Test
    void aRefusedStartLeavesNothingAndTheNextOneLoadsWithAuthenticationOn() throws IOException {
        // Only the state machine knows that this name is too long.
        Files.writeString(files.resolve("z.topics"), "fine\n" + "x".repeat(300));
        flags.add("--root-password=a-long-password");
        try (var cluster = cluster(1)) {
            assertThatThrownBy(() -> cluster.restart(0)).hasStackTraceContaining("z.topics:2: ");
            assertThat(cluster.directory(0).resolve("identity")).doesNotExist();

            Files.delete(files.resolve("z.topics"));
            flags.add("--feature-quota-bytes=config=100");
            assertThatThrownBy(() -> cluster.restart(0)).hasStackTraceContaining("whose quota is 100");

            flags.removeLast();
            cluster.startAll();
            assertThat(cluster.member(0).store().auth().isEnabled()).isTrue();
            assertThat(PROGRESS.read(cluster.member(0).store()).isComplete()).isTrue();
            assertThat(cluster.directory(0).resolve("init-pending")).doesNotExist();
        }
    }

    @Test
    void aStartContinuesAnInterruptedLoadButSkipsAnExistingCluster() throws IOException {
        flags.clear();
        try (var cluster = cluster(1).startAll()) {
            flags.add("--init=" + files);
            restart(cluster, 0);
            assertThat(PROGRESS.read(cluster.member(0).store())).isNull();

            // This is the state after a crash behind the second step.
            writeStep(cluster, plan(), 0);
            writeStep(cluster, plan(), 1);
            Files.createFile(cluster.directory(0).resolve("init-pending"));
            restart(cluster, 0);
            assertHasFiles(cluster, 0);
        }
    }

    @Test
    void aDumpWithoutRowsDoesNotUseUpTheLoad() throws IOException {
        Path cut =
                Files.writeString(folder.resolve("cut.sql"), "CREATE TABLE config_info (data_id text, content text);");
        flags.set(0, "--init=" + cut);
        try (var cluster = cluster(1).startAll()) {
            flags.set(0, "--init=" + files);
            restart(cluster, 0);
            assertHasFiles(cluster, 0);
        }
    }

    @Test
    void ctlMigratesTheSameFilesAndALateLoadDoesNotOverwriteThem() throws IOException {
        flags.clear();
        try (var cluster = cluster(1).startAll()) {
            String nacos = "--to=127.0.0.1:" + cluster.protocolPort(0, "nacos");
            String consul = "--to=127.0.0.1:" + cluster.protocolPort(0, "consul");
            CliRunner.Ran dump = migrate(cluster, "nacos", "nacos.sql", nacos);
            assertThat(dump.out()).as(dump.err()).contains("wrote 2 items", "gray releases (1: a.yml)");
            assertThat(dump.code()).isEqualTo(3);
            assertThat(migrate(cluster, "nacos", "b.properties", nacos).err()).contains("--namespace");
            assertThat(migrate(cluster, "nacos", "apollo.sql", nacos).err()).contains("has no table config_info");
            assertThat(List.of(
                            migrate(cluster, "nacos", "b.properties", nacos, "--namespace=public"),
                            migrate(cluster, "nacos", "nacos.zip", nacos, "--namespace=public"),
                            migrate(cluster, "apollo", "apollo.sql"),
                            migrate(cluster, "apollo", "apollo.zip"),
                            migrate(cluster, "consul", "kv.json", consul, "--make-permanent"),
                            migrate(cluster, "rocketmq", "topics.txt")))
                    .allSatisfy(ran -> assertThat(ran.code()).as(ran.err()).isZero());

            // A founder was down while the members without the flag served clients.
            Files.writeString(files.resolve("b.properties"), "b=2");
            Files.createFile(cluster.directory(0).resolve("init-pending"));
            flags.add("--init=" + files);
            restart(cluster, 0);
            assertHasFiles(cluster, 0);
        }
    }

    private CliRunner.Ran migrate(TestCluster cluster, String system, String file, String... options) {
        List<String> all = new ArrayList<>(
                List.of("migrate", "from", system, files.resolve(file).toString()));
        all.addAll(List.of(options));
        return CliRunner.of(cluster).run(all.toArray(String[]::new));
    }

    @Test
    @Tag("thorough")
    @Timeout(600)
    void aMemberThatIsKilledDuringTheLoadServesNoPartOfIt() throws IOException {
        Path list = files.resolve("many.topics");
        String topics = IntStream.range(0, 3_000).mapToObj(i -> "topic-" + i).collect(Collectors.joining("\n"));
        Files.writeString(list, topics);
        try (var cluster = TestCluster.ofProcesses(Files.createDirectory(folder.resolve("cluster")), 1)
                .withProtocols("nacos", "apollo", "consul")
                .withFlags(_ -> flags)) {
            cluster.restart(0);
            Polling.await("a part of the load", () -> appliedIndex(cluster) > 100);
            cluster.pause(0);
            cluster.kill(0);
            assertThat(cluster.logs()).doesNotContain("event=ready");

            Files.writeString(list, "other");
            cluster.restart(0);
            Polling.await("the refusal", () -> cluster.logs().contains("has begun with other files"));
            assertThat(cluster.process(0).onExit().join().exitValue()).isEqualTo(3);
            assertThat(cluster.logs()).doesNotContain("event=ready");

            Files.writeString(list, topics);
            cluster.kill(0);
            cluster.startAll();
            assertHasFiles(cluster, 0);
            assertThat(cluster.logs()).contains("topics=3001");
        }
    }

    private static long appliedIndex(TestCluster cluster) {
        try {
            return cluster.metric(0, "etcd_server_proposals_applied_total");
        } catch (RuntimeException | AssertionError _) {
            // The port is not open yet.
            return 0;
        }
    }
}
