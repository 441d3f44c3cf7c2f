package io.althing.zookeeper.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateResponse;
import org.apache.zookeeper.proto.ExistsRequest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// ZooKeeper's clients lose nothing when a member fails: no session, ephemeral node, watch, event
/// or acknowledged write.
class FailoverTest {
    /// Members that miss more entries receive a snapshot.
    private static final int SNAPSHOT_ENTRIES = 50;

    /// A session must outlast an election, also on a busy machine.
    private static final int TIMEOUT_MILLIS = 10_000;

    private static TestCluster cluster;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(
                3,
                "--protocols=zookeeper",
                "--zookeeper-listen-urls=tcp://127.0.0.1:0",
                "--snapshot-count=" + SNAPSHOT_ENTRIES,
                "--snapshot-catchup-entries=10");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /// The test before may have restarted or reconnected a member just now.
    @BeforeEach
    void awaitAllMembers() {
        Polling.await("all members follow the leader", Duration.ofSeconds(60), () -> {
            long leader = cluster.member(cluster.leader()).status().memberId();
            return IntStream.range(0, cluster.size())
                    .mapToObj(cluster::member)
                    .allMatch(member -> member.isCaughtUp() && member.status().leaderId() == leader);
        });
    }

    @Test
    void clientsLoseNothingWhenTheLeaderHangs() throws Exception {
        try (var workload = Workload.start(cluster, "/hanging-leader", TIMEOUT_MILLIS)) {
            int leader = cluster.leader();
            workload.awaitMoveFrom(leader, () -> cluster.pause(leader));
            cluster.resume(leader);
            workload.awaitProgress();
            workload.check();
        }
    }

    @Test
    @Tag("thorough")
    void clientsOfAMemberWithoutAMajorityContinueAtAnother() throws Exception {
        try (var workload = Workload.start(cluster, "/no-majority", TIMEOUT_MILLIS)) {
            int follower = (cluster.leader() + 1) % cluster.size();
            workload.awaitMoveFrom(follower, () -> cluster.cut(follower));
            cluster.heal(follower);
            workload.awaitProgress();
            workload.check();
        }
    }

    /// Their timeout is long enough that they need no other member. Most times this one catches up
    /// by a snapshot.
    @Test
    @Tag("thorough")
    void clientsMissNoChangeWhenTheirMemberFallsBehind() throws Exception {
        try (var workload = Workload.start(cluster, "/behind", 30_000)) {
            int leader = cluster.leader();
            int follower = (leader + 1) % cluster.size();
            cluster.cut(follower);
            long missed = cluster.member(follower).status().appliedIndex() + 3 * SNAPSHOT_ENTRIES;
            Polling.await(
                    "entries that the follower misses",
                    Duration.ofSeconds(30),
                    () -> cluster.member(leader).status().appliedIndex() > missed);
            cluster.heal(follower);
            workload.awaitProgress();
            workload.check();
        }
    }

    @Test
    void clientsLoseNothingWhenTheLeaderIsStopped() throws Exception {
        try (var workload = Workload.start(cluster, "/stopped-leader", TIMEOUT_MILLIS)) {
            int leader = cluster.leader();
            workload.awaitMoveFrom(leader, () -> cluster.stop(leader));
            workload.check();
            cluster.restart(leader);
        }
    }

    @Test
    void theSessionOfADeadClientEndsAfterItsTimeout() throws Exception {
        BlockingQueue<Long> deletions = new LinkedBlockingQueue<>();
        Watcher watcher = event -> {
            if (event.getType() == Watcher.Event.EventType.NodeDeleted) {
                deletions.add(System.nanoTime());
            }
        };
        int port = cluster.protocolPort(cluster.leader(), "zookeeper");
        try (var observer = new Client("127.0.0.1:" + port, 30_000, watcher);
                var client = RawSession.connected(port, TIMEOUT_MILLIS)) {
            client.send(
                    1,
                    ZooDefs.OpCode.create,
                    new CreateRequest("/dead", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL.toFlag()));
            client.flush();
            assertThat(client.receive(new CreateResponse()).getErr()).isZero();
            assertThat(observer.exists("/dead", true)).isNotNull();
            // Not long enough for the next renewal of the session.
            long endNanos = System.nanoTime() + TIMEOUT_MILLIS * 1_000_000L / 5;
            long diedNanos;
            do {
                diedNanos = System.nanoTime();
                client.send(2, ZooDefs.OpCode.exists, new ExistsRequest("/dead", false));
                client.flush();
                assertThat(client.receive().getErr()).isZero();
            } while (System.nanoTime() - endNanos < 0);
            client.disconnect();
            Long endedNanos = deletions.poll(60, TimeUnit.SECONDS);
            assertThat(endedNanos).isNotNull();
            assertThat((endedNanos - diedNanos) / 1_000_000).isGreaterThanOrEqualTo(TIMEOUT_MILLIS);
        }
    }
}
