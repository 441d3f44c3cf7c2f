package io.althing.zookeeper.failover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.LeaderChoice;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// What a cluster does and reports as a whole. One of its members does not serve ZooKeeper's protocol.
class EnsembleTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int WITH_ALL_WORDS = 1;
    private static final int WITHOUT_PROTOCOL = 2;

    private static TestCluster cluster;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(3, member -> {
            var flags = new ArrayList<>(List.of("--zookeeper-cleanup-interval=100ms"));
            if (member != WITHOUT_PROTOCOL) {
                flags.addAll(List.of("--protocols=zookeeper", "--zookeeper-listen-urls=tcp://127.0.0.1:0"));
            }
            if (member == WITH_ALL_WORDS) {
                flags.add("--zookeeper-four-letter-words=*");
            }
            return flags;
        });
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void aLeaderWithoutTheProtocolDeletesEmptyContainersAndExpiredNodes() throws Exception {
        LeaderChoice.move(cluster, WITHOUT_PROTOCOL);
        var deleted = new CountDownLatch(2);
        var acl = ZooDefs.Ids.OPEN_ACL_UNSAFE;
        try (var client = new Client("127.0.0.1:" + cluster.protocolPort(0, "zookeeper"), 30_000, _ -> {})) {
            client.create("/container", null, acl, CreateMode.CONTAINER);
            client.create("/container/child", null, acl, CreateMode.PERSISTENT);
            client.delete("/container/child", -1);
            client.create("/ttl", null, acl, CreateMode.PERSISTENT_WITH_TTL, null, 100);
            for (String path : List.of("/container", "/ttl")) {
                if (client.exists(path, _ -> deleted.countDown()) == null) {
                    deleted.countDown();
                }
            }

            assertThat(deleted.await(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(client.getChildren("/", false)).containsExactly("zookeeper");
        }
    }

    /// Solr compares the leader's count with the followers that respond, and shows red if they differ.
    @Test
    void theLeaderCountsOnlyFollowersThatAreAlive() {
        LeaderChoice.move(cluster, 0);
        Polling.await("two followers", LIMIT, () -> "2".equals(figures(0).get("zk_synced_followers")));
        assertThat(figures(0)).containsEntry("zk_server_state", "leader").containsEntry("zk_learners", "2");
        assertThat(figures(1)).containsEntry("zk_server_state", "follower").doesNotContainKey("zk_synced_followers");

        cluster.stop(WITHOUT_PROTOCOL);
        try {
            Polling.await("one follower", LIMIT, () -> "1".equals(figures(0).get("zk_synced_followers")));
            assertThat(figures(0)).containsEntry("zk_learners", "1").containsEntry("zk_quorum_size", "3");
        } finally {
            cluster.restart(WITHOUT_PROTOCOL);
        }
    }

    /// Solr sends these words, and reports each line of `conf` without a name and a value as an error.
    @Test
    void theWordsOfSolrAreOnByDefault() {
        assertThat(ask(0, "ruok")).isEqualTo("imok");
        Polling.await("a configuration", LIMIT, () -> ask(0, "conf").contains("="));
        assertThat(ask(0, "conf").lines())
                .allMatch(line -> line.matches("\\w+=[^=]+"))
                .contains("serverId="
                        + Long.toUnsignedString(cluster.member(0).status().memberId()));
    }

    @Test
    void theSizeOfTheLogIsMeasured() {
        Polling.await(
                "a size of the log", LIMIT, () -> ask(WITH_ALL_WORDS, "dirs").matches("(?s).*logdir_size: [1-9].*"));
    }

    private static Map<String, String> figures(int member) {
        return ask(member, "mntr")
                .lines()
                .map(line -> line.split("\t", 2))
                .filter(parts -> parts.length == 2)
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
    }

    /// Closes its side after the word, as `nc` does.
    private static String ask(int member, String word) {
        try (var socket = new Socket("127.0.0.1", cluster.protocolPort(member, "zookeeper"))) {
            socket.getOutputStream().write(word.getBytes(UTF_8));
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
