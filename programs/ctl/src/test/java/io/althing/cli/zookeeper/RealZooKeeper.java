package io.althing.cli.zookeeper;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.jute.OutputArchive;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.NIOServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.persistence.FileSnap;
import org.apache.zookeeper.server.persistence.Util;
import org.apache.zookeeper.server.util.ZxidUtils;

/// A ZooKeeper server in this process, with one client.
public final class RealZooKeeper implements AutoCloseable {
    private static final int TICK_MILLIS = 500;
    private static final int CONNECTIONS_MAX = 60;
    private static final int SESSION_MILLIS = 10_000;

    private final Path directory;
    private final ZooKeeperServer server;
    private final NIOServerCnxnFactory connections = new NIOServerCnxnFactory();
    private final ZooKeeper client;

    static {
        System.setProperty("zookeeper.extendedTypesEnabled", "true");
    }

    public RealZooKeeper(Path directory) throws IOException, InterruptedException {
        this.directory = directory;
        this.server = new ZooKeeperServer(directory.toFile(), directory.toFile(), TICK_MILLIS);
        connections.configure(new InetSocketAddress("127.0.0.1", 0), CONNECTIONS_MAX);
        connections.startup(server);
        this.client = new ZooKeeper(address(), SESSION_MILLIS, event -> {});
    }

    public String address() {
        return "127.0.0.1:" + connections.getLocalPort();
    }

    public ZooKeeper client() {
        return client;
    }

    public void takeSnapshot() throws IOException {
        server.takeSnapshot();
    }

    /// Puts the next transaction into a new log file.
    public void rollLog() throws IOException {
        server.getZKDatabase().rollLog();
    }

    /// Numbers the next transactions as an ensemble does after an election.
    public void beginEpoch(long epoch) {
        server.setZxid(ZxidUtils.makeZxid(epoch, 0));
    }

    /// Writes a snapshot as a busy server does, which goes on serving meanwhile. A snapshot gets
    /// its zxid first, then its table of ACLs, and then its nodes.
    public void takeFuzzySnapshot(Runnable beforeAcls, Runnable beforeNodes) throws IOException {
        DataTree tree = server.getZKDatabase().getDataTree();
        Path file = directory.resolve("version-2").resolve(Util.makeSnapshotName(tree.lastProcessedZxid));
        var changing = new DataTree() {
            @Override
            public void serialize(OutputArchive archive, String tag) throws IOException {
                beforeAcls.run();
                tree.serializeAcls(archive);
                beforeNodes.run();
                tree.serializeNodes(archive);
            }
        };
        new FileSnap(file.getParent().toFile()).serialize(changing, Map.of(), file.toFile(), false);
    }

    /// Creates nodes of all kinds, with several changes of data, ACLs and children.
    public void fill() throws KeeperException, InterruptedException {
        client.create("/app", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        client.create("/app/empty", new byte[0], Ids.READ_ACL_UNSAFE, CreateMode.PERSISTENT);
        client.create("/app/config", "a".getBytes(), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        client.setData("/app/config", new byte[] {0, (byte) 0xff, 1}, 0);
        client.setACL("/app/config", Ids.READ_ACL_UNSAFE, 0);
        client.create("/locks", null, Ids.OPEN_ACL_UNSAFE, CreateMode.CONTAINER);
        for (int i = 0; i < 5; i++) {
            client.create("/locks/n-", null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL);
            client.create("/app/s-", new byte[i], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
        }
        client.delete("/app/s-0000000003", 0);
        client.create("/zookeeper/quota/app", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        for (String name : new String[] {"zookeeper_limits", "zookeeper_stats"}) {
            client.create(
                    "/zookeeper/quota/app/" + name,
                    "count=100,bytes=-1".getBytes(),
                    Ids.OPEN_ACL_UNSAFE,
                    CreateMode.PERSISTENT);
        }
        client.create("/app/late", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, new Stat(), 3_600_000);
    }

    /// Copies the files as they would be after a kill.
    public Path copyFiles(Path target) throws IOException {
        Path files = Files.createDirectories(target.resolve("version-2"));
        try (Stream<Path> all = Files.list(directory.resolve("version-2"))) {
            for (Path each : all.toList()) {
                Files.copy(each, files.resolve(each.getFileName()));
            }
        }
        return target;
    }

    /// The files of a directory whose names have this prefix, in order.
    public static List<Path> files(Path directory, String prefix) throws IOException {
        try (Stream<Path> all = Files.list(directory.resolve("version-2"))) {
            return all.filter(each -> each.getFileName().toString().startsWith(prefix))
                    .sorted()
                    .toList();
        }
    }

    @Override
    public void close() {
        try {
            client.close();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        connections.shutdown();
        server.shutdown();
    }
}
