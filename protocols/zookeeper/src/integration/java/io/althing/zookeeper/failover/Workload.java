package io.althing.zookeeper.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.Stat;

/// Clients of all members that write and watch without a pause, until [#check].
final class Workload implements AutoCloseable {
    private static final int WATCHING_CLIENTS = 20;
    private static final int PIPELINED_WRITERS = 3;
    private static final Duration WAIT = Duration.ofSeconds(30);

    private final List<Integer> ports;
    private final Client changing;
    private final Thread changes = new Thread(this::change);
    private final List<WatchingClient> clients = new ArrayList<>();
    private final List<PipelinedWriter> writers = new ArrayList<>();
    private volatile int changeCount;
    private volatile boolean isStopped;
    private volatile Exception failure;

    private Workload(List<Integer> ports, String root, int timeoutMillis) throws Exception {
        this.ports = ports;
        String servers = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(",", "", root));
        changing = new Client(servers, timeoutMillis, event -> {});
        for (String path : List.of("/", WatchingClient.CREATED, WatchingClient.CHANGED, WatchingClient.ALIVE)) {
            create(path);
        }
        for (int i = 0; i < WATCHING_CLIENTS; i++) {
            clients.add(WatchingClient.start(servers, timeoutMillis, "client-" + i));
        }
        for (int i = 0; i < PIPELINED_WRITERS; i++) {
            create("/writer-" + i);
            writers.add(new PipelinedWriter(ports, root + "/writer-" + i, timeoutMillis));
        }
        changes.start();
        writers.forEach(Thread::start);
    }

    /// Returns when all clients are at work.
    ///
    /// @param root a new node, for all others
    /// @param timeoutMillis of all sessions
    static Workload start(TestCluster cluster, String root, int timeoutMillis) throws Exception {
        var workload = new Workload(
                IntStream.range(0, cluster.size())
                        .mapToObj(member -> cluster.protocolPort(member, "zookeeper"))
                        .toList(),
                root,
                timeoutMillis);
        workload.awaitProgress();
        return workload;
    }

    private void create(String path) throws Exception {
        changing.create(path, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    private void change() {
        while (!isStopped) {
            try {
                changing.setData(WatchingClient.CHANGED, null, -1);
                changing.create(
                        WatchingClient.CREATED + "/n-",
                        null,
                        ZooDefs.Ids.OPEN_ACL_UNSAFE,
                        CreateMode.PERSISTENT_SEQUENTIAL);
                changeCount++;
            } catch (KeeperException.ConnectionLossException _) {
                // The client reconnects.
            } catch (KeeperException | InterruptedException e) {
                failure = e;
                return;
            }
        }
    }

    /// Waits until all clients are connected, and each writer has written more.
    void awaitProgress() {
        int changesBefore = changeCount;
        int[] before =
                writers.stream().mapToInt(PipelinedWriter::acknowledgedInAll).toArray();
        Polling.await("all clients continue", WAIT, () -> {
            assertThat(failure).isNull();
            return changeCount > changesBefore + 1
                    && clients.stream().filter(WatchingClient::isConnected).count() == clients.size()
                    && IntStream.range(0, before.length)
                            .allMatch(i -> writers.get(i).acknowledgedInAll() > before[i]);
        });
    }

    /// Waits until all clients of a member have found another, and each writer has written more.
    ///
    /// @param fault makes them leave
    /// @throws AssertionError if it had no clients
    void awaitMoveFrom(int member, Runnable fault) {
        int port = ports.get(member);
        assertThat(clients).anyMatch(client -> client.isAt(port));
        fault.run();
        Polling.await("clients leave", WAIT, () -> clients.stream().noneMatch(client -> client.isAt(port)));
        awaitProgress();
    }

    /// Stops all changes, and checks that nothing was lost.
    void check() throws Exception {
        isStopped = true;
        changes.join();
        for (PipelinedWriter writer : writers) {
            writer.check();
        }
        List<String> created = changing.getChildren(WatchingClient.CREATED, false).stream()
                .map(name -> WatchingClient.CREATED + "/" + name)
                .sorted()
                .toList();
        Stat changed = changing.exists(WatchingClient.CHANGED, false);
        Polling.await(
                "all clients have received the last events",
                WAIT,
                () -> clients.stream()
                        .allMatch(client -> client.hasSeen(changed.getVersion()) && client.hasSeen(created)));
        for (WatchingClient client : clients) {
            client.check(created);
        }
    }

    /// Ends the sessions that did not end in [#check].
    @Override
    public void close() {
        isStopped = true;
        clients.forEach(WatchingClient::close);
        changing.close();
    }
}
