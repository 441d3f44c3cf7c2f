package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.CliRunner.Ran;
import io.althing.cli.zookeeper.RealZooKeeper;
import io.althing.client.Waiting;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.TestCluster;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The commands `zk`, with a real ZooKeeper server to move from.
@AlthingTest
@Timeout(120)
@Tag("extended")
class ZooKeeperTest {
    private CliRunner cliRunner;
    private @TempDir Path directory;

    @BeforeEach
    void empty(TestCluster cluster) {
        cliRunner = CliRunner.of(cluster);
        for (String line : cliRunner.run("zk", "ls", "-o", "json").lines()) {
            String path = line.replaceFirst(".*\"path\":\"([^\"]+)\".*", "$1");
            if (!path.equals("/zookeeper")) {
                ran("rmr", path, "--yes");
            }
        }
    }

    private Ran ran(String... arguments) {
        String[] all = new String[arguments.length + 1];
        all[0] = "zk";
        System.arraycopy(arguments, 0, all, 1, arguments.length);
        Ran ran = cliRunner.run(all);
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran;
    }

    @Test
    void nodesAreCreatedReadChangedAndDeleted() {
        assertThat(ran("create", "/app").out()).startsWith("created /app");
        ran("create", "/app/config", "a");
        assertThat(ran("create", "/app/job-", "--sequential").out()).startsWith("created /app/job-0000000001");
        assertThat(ran("set", "/app/config", "b", "--version", "0").out()).startsWith("written as version 1");
        assertThat(ran("get", "/app/config").out().strip()).isEqualTo("b");
        assertThat(ran("get", "/app").err()).contains("/app has no data");
        assertThat(ran("stat", "/app").out()).contains("cversion = 2", "numChildren = 2", "ephemeralOwner = 0x0");
        assertThat(ran("ls", "/app").lines())
                .satisfiesExactly(
                        title -> assertThat(title).matches("NAME +CHILDREN +BYTES +VERSION +MODIFIED"),
                        config -> assertThat(config).matches("config +0 +1 +1 +20.*Z"),
                        job -> assertThat(job).matches("job-0000000001 +0 +0 +0 +20.*Z"));
        assertThat(ran("get", "/app/config", "-o", "json").out())
                .contains("\"data\":\"b\"", "\"version\":1", "\"permissions\":\"cdrwa\"", "\"scheme\":\"world\"");

        assertThat(cliRunner
                        .run("zk", "set", "/app/config", "c", "--version", "0")
                        .err())
                .contains("the node /app/config has another version");
        assertThat(cliRunner.run("zk", "get", "/none").err()).contains("there is no node /none");
        assertThat(cliRunner.run("zk", "create", "/app").err()).contains("the node /app exists already");
        assertThat(cliRunner.run("zk", "rm", "/app").err()).contains("the node /app has children");
        assertThat(cliRunner.run("zk", "rmr", "/app").err()).contains("delete /app with 2 nodes below it");
        ran("rm", "/app/config");
        assertThat(ran("rmr", "/app", "--yes").out()).startsWith("deleted 2 nodes");
        assertThat(ran("ls").out()).contains("zookeeper").doesNotContain("app");
        assertThat(cliRunner.run("audit").out()).contains("znode.delete", "znode.set", "znode.create");
    }

    @Test
    void aDataDirectoryIsImported() throws Exception {
        try (RealZooKeeper zooKeeper = new RealZooKeeper(directory.resolve("server"))) {
            zooKeeper.fill();
            String copy = zooKeeper.copyFiles(directory.resolve("copy")).toString();
            // The exit code 3 says that items are left out.
            Ran imported = cliRunner.run("zk", "import", copy);
            assertThat(imported.code()).isEqualTo(3);
            assertThat(imported.out()).contains("all 15 items", "does not carry over: ephemeral nodes");
            assertThat(cliRunner.run("zk", "verify", copy).out()).contains("all 15 items");
            // Numbers continue, and a container stays one.
            assertThat(ran("create", "/locks/n-", "--sequential").out()).startsWith("created /locks/n-0000000005");
            assertThat(ran("stat", "/locks", "-o", "json").out()).contains("\"kind\":\"container\"");

            Ran different = cliRunner.run("zk", "verify", copy);
            assertThat(different.code()).isEqualTo(1);
            assertThat(different.err()).contains("other content have znodes: /locks");
            assertThat(cliRunner.run("zk", "import", copy).err())
                    .contains("--replace deletes the cluster's whole tree");
            assertThat(cliRunner.run("zk", "import", copy, "--replace").out()).contains("all 15 items");
            assertThat(cliRunner.run("zk", "ls", "/locks").out()).doesNotContain("n-0000000005");
        }
    }

    // Clients of ZooKeeper may be interrupted while they close; then the test fails.
    @SuppressWarnings("try")
    @Test
    void clientsOfTheEnsembleContinueWithANewSession() throws Exception {
        Set<KeeperState> states = ConcurrentHashMap.newKeySet();
        try (TestCluster served =
                        TestCluster.inJvm(1).withProtocols("zookeeper").startAll();
                RealZooKeeper zooKeeper = new RealZooKeeper(directory.resolve("server"));
                ZooKeeper old = new ZooKeeper(zooKeeper.address(), 10_000, event -> states.add(event.getState()))) {
            zooKeeper.fill();
            Stat before = old.exists("/app/config", false);
            cliRunner = CliRunner.of(served);
            assertThat(cliRunner
                            .run(
                                    "zk",
                                    "import",
                                    zooKeeper
                                            .copyFiles(directory.resolve("copy"))
                                            .toString())
                            .out())
                    .contains("are equal");
            String address = "127.0.0.1:" + served.protocolPort(0, "zookeeper");
            old.updateServerList(address);
            Waiting.until(() -> states.contains(KeeperState.Expired));

            try (ZooKeeper next = new ZooKeeper(address, 10_000, event -> {})) {
                assertThat(next.exists("/app/config", false)).isEqualTo(before);
                String path = next.create("/locks/n-", null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL);
                assertThat(path).isEqualTo("/locks/n-0000000005");
                assertThat(next.exists(path, false).getCzxid()).isGreaterThan(before.getMzxid());
                assertThat(ran("sessions", "-o", "json").out())
                        .contains("0x" + Long.toHexString(next.getSessionId()), "\"ephemerals\":[\"" + path + "\"]");
            }
        }
    }
}
