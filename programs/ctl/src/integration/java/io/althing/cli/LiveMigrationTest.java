package io.althing.cli;

import static io.althing.testkit.migration.MigrationRun.output;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.api.v1.WriteMigrationItemsRequest;
import io.althing.testkit.TestCluster;
import io.althing.testkit.migration.MigrationRun;
import io.althing.testkit.migration.MigrationRun.Command;
import io.althing.testkit.migration.OldSystem;
import io.althing.testkit.migration.StoreClient;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Live migrations from real etcd, ZooKeeper and Consul.
@Tag("extended")
@Timeout(300)
class LiveMigrationTest {
    private static final int ITEMS = 1_200;
    private final TestCluster cluster = TestCluster.inJvm(1);

    @AfterEach
    void stop() {
        cluster.close();
    }

    /// An interrupt stops the follower like a kill: it cleans nothing up on either side.
    private Command ctl(List<String> words) {
        CliRunner runner = CliRunner.of(cluster).with("ALTHING_FROM_PASSWORD", OldSystem.SECRET);
        var code = new AtomicInteger(-1);
        Thread thread = Thread.ofPlatform()
                .daemon()
                .start(() -> code.set(runner.run(Stream.concat(Stream.of("migrate"), words.stream())
                                .toArray(String[]::new))
                        .code()));
        return new Command() {
            @Override
            public String output() {
                return runner.out() + runner.err();
            }

            @Override
            public int exitCode() {
                return thread.isAlive() ? -1 : code.get() < 0 ? 1 : code.get();
            }

            @Override
            public void kill() {
                Polling.await("the follower stops", () -> {
                    thread.interrupt();
                    return !thread.isAlive();
                });
            }
        };
    }

    private String ctl(int exitCode, String words) throws IOException {
        return output(ctl(List.of(words.split(" "))), exitCode);
    }

    private static void changeAcl(OldSystem old, String path) throws Exception {
        var client = new ZooKeeper(old.options().get(2), 30_000, _ -> {});
        try {
            client.setACL(path, ZooDefs.Ids.READ_ACL_UNSAFE, -1);
        } finally {
            client.close();
        }
    }

    @ParameterizedTest
    @EnumSource(OldSystem.Kind.class)
    void writesAndLocksCrossOverAndBackAlthoughTheFollowerIsKilled(OldSystem.Kind kind, @TempDir Path folder)
            throws Exception {
        cluster.withProtocols(kind.label()).startAll();
        try (var old = OldSystem.start(kind, 1, folder);
                var run = new MigrationRun(old, cluster, this::ctl, ITEMS, _ -> {});
                StoreClient administrator = old.connect(true);
                StoreClient here = old.connect(cluster)) {
            run.fill();
            assertThat(output(run.start("check"), 0)).containsPattern("note: 12\\d\\d items");
            MigrationRun.Result result = run.run(100);
            assertThat(result.violations()).as(run.follower().output()).isEmpty();
            assertThatThrownBy(() -> here.write(1, "refused"))
                    .isInstanceOf(StoreClient.Refused.class)
                    .hasMessageContaining("read-only");
            String name = kind.label();
            long oldFence = run.migration().getFence();
            Command first = run.follower();
            run.follow();
            assertThat(output(first, 1)).contains("has taken over");
            try (var althing = cluster.connect()) {
                var late = WriteMigrationItemsRequest.newBuilder()
                        .setName(name)
                        .setFence(oldFence)
                        .build();
                assertThatThrownBy(() -> althing.migrations().write(late).await())
                        .hasMessageContaining("the fence is old");
            }
            assertThat(ctl(1, "finish " + name)).contains("has not switched");
            if (kind == OldSystem.Kind.ZOOKEEPER) {
                assertThat(ctl(1, "switch " + name)).contains("cannot be made read-only", "still write to the source");
            }

            ctl(0, "switch " + name + " --when-idle 1");
            administrator.write(2, "stray");
            Polling.await(
                    "the stray write is reported",
                    () -> run.migration()
                            .getProgress()
                            .getStrayWrites()
                            .getExamplesList()
                            .toString()
                            .contains("app/0/0/2: "));
            if (kind == OldSystem.Kind.ZOOKEEPER) {
                changeAcl(old, "/app/0/1");
            }
            String differences = output(run.start("verify", "--settle", "0"), 1);
            assertThat(differences).contains("app/0/0/2: ");
            assertThat(differences.contains("/app/0/1: the ACL differs")).isEqualTo(kind == OldSystem.Kind.ZOOKEEPER);
            assertThat(ctl(0, "status")).contains("phase: switched", "writes to the source after the switch");
            assertThat(ctl(1, "finish " + name)).contains("changed in the source after the switch");
            ctl(0, "finish " + name + " --force");
            Polling.await("the follower ends", () -> run.follower().output().contains("the migration is finished"));
            assertThat(here.write(1, "accepted")).isPositive();
        }
    }
}
