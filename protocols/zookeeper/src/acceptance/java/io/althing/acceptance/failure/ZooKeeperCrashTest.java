package io.althing.acceptance.failure;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.FreePorts;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.HostProvider;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// ZooKeeper's client and Curator lose nothing when the member that they are connected to, the
/// leader, is killed.
@SuppressWarnings("try") // The client declares that closing it may be interrupted.
class ZooKeeperCrashTest {
    private static final int SESSION_MILLIS = 40_000;

    /// ZooKeeper's own provider begins with any server.
    private static final class InOrder implements HostProvider {
        private final List<InetSocketAddress> servers;
        private int next;

        InOrder(List<InetSocketAddress> servers, int first) {
            this.servers = servers;
            this.next = first;
        }

        @Override
        public int size() {
            return servers.size();
        }

        @Override
        public InetSocketAddress next(long spinDelayMillis) {
            return servers.get(next++ % servers.size());
        }

        @Override
        public void onConnected() {}

        @Override
        public boolean updateServerList(Collection<InetSocketAddress> changed, InetSocketAddress current) {
            return false;
        }
    }

    private final BlockingQueue<WatchedEvent> events = new LinkedBlockingQueue<>();

    @Test
    void sessionsNodesLocksAndWatchesSurviveAKilledLeader(@TempDir Path root) throws Exception {
        int port = FreePorts.take(1).getFirst();
        List<InetSocketAddress> servers = IntStream.range(0, 3)
                .mapToObj(i -> new InetSocketAddress("127.0.0.1" + i, port))
                .toList();
        try (TestCluster cluster = TestCluster.ofProcesses(
                                root,
                                servers.size(),
                                "--protocols=zookeeper",
                                "--zookeeper-listen-urls=tcp://127.0.0.1{i}:" + port)
                        .startAll();
                ZooKeeper client = client(servers, cluster.leader(), _ -> {});
                CuratorFramework curator = curator(servers, cluster.leader())) {
            Polling.await("a session", () -> exists(client, "/"));
            client.create("/owned", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            Stat owned = client.exists("/owned", false);
            client.exists("/watched", events::add);
            curator.start();
            InterProcessMutex lock = new InterProcessMutex(curator, "/lock");
            lock.acquire();
            long curatorSession = curator.getZookeeperClient().getZooKeeper().getSessionId();
            curator.checkExists().usingWatcher((Watcher) events::add).forPath("/watched");

            cluster.kill(cluster.leader());
            Polling.await("the client continues", () -> exists(client, "/owned"));

            assertThat(client.getSessionId()).isEqualTo(owned.getEphemeralOwner());
            assertThat(client.exists("/owned", false)).isEqualTo(owned);
            String holder = lock.getParticipantNodes().iterator().next();
            assertThat(curator.checkExists().forPath(holder).getEphemeralOwner())
                    .isEqualTo(curatorSession)
                    .isEqualTo(curator.getZookeeperClient().getZooKeeper().getSessionId());
            curator.create().forPath("/watched");
            assertThat(List.of(nextCreation(), nextCreation())).containsOnly("/watched");
            lock.release();
        }
    }

    private static ZooKeeper client(List<InetSocketAddress> servers, int first, Watcher watcher) throws Exception {
        return new ZooKeeper("in order:1", SESSION_MILLIS, watcher, false, new InOrder(servers, first));
    }

    private static CuratorFramework curator(List<InetSocketAddress> servers, int first) {
        return CuratorFrameworkFactory.builder()
                .connectString("in order:1")
                .sessionTimeoutMs(SESSION_MILLIS)
                .retryPolicy(new RetryForever(100))
                .zookeeperFactory((_, _, watcher, _) -> client(servers, first, watcher))
                .build();
    }

    private static boolean exists(ZooKeeper client, String path) {
        try {
            return client.exists(path, false) != null;
        } catch (KeeperException.ConnectionLossException _) {
            return false;
        } catch (KeeperException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /// The path of the next created node. Clients also tell watchers that they were disconnected.
    private String nextCreation() throws InterruptedException {
        WatchedEvent event;
        do {
            event = events.poll(60, TimeUnit.SECONDS);
            assertThat(event).isNotNull();
        } while (event.getType() != Watcher.Event.EventType.NodeCreated);
        return event.getPath();
    }
}
