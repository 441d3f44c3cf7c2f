package io.althing.cli.migrate.stores;

import static io.althing.cli.migrate.stores.MigrationCases.compare;
import static io.althing.cli.migrate.stores.MigrationCases.reportingFailures;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.migrate.stores.ZooKeeperChanges.Change;
import io.althing.platform.differential.Difference;
import io.althing.platform.differential.Differential;
import io.althing.platform.differential.ListedDifferences;
import io.althing.testkit.TestCluster;
import io.althing.testkit.migration.MigrateCtl;
import io.althing.testkit.peer.KeyValueServers;
import io.althing.testkit.peer.PeerServers;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Writes a generated tree into a real ZooKeeper, and migrates it in each way that `ctl migrate`
/// offers. Then ZooKeeper's client reads both systems, and the results must be equal.
@Timeout(1_800)
class ZooKeeperMigrationDifferentialTest {
    private static final String SUPER_LOGIN = "super:test";
    private static final String SUPER_DIGEST = "super:D/InIHSb7yEEbrWz8b9l71RjZJU=";
    private static final String OWN_NAME = "althing-migration";
    private static final int SESSION_TIMEOUT_MILLIS = 40_000;

    private static final String INTENDED = """
            # The follower keeps its marks in a child of the source's root, and does not copy that child.
            ^(copied|switched) / differs in /(numChildren|cversion):
            """;

    @TempDir
    Path folder;

    /// The changes before the first copy, after it, and after the switch of a live migration.
    private record Case(List<Change> first, List<Change> second, List<Change> third) {
        static Case generate(Random random, String root, int variant) {
            var changes = new ZooKeeperChanges(new Random(random.nextLong() + variant), root);
            return new Case(changes.next(300, false), changes.next(150, true), changes.next(150, false));
        }

        @Override
        public String toString() {
            return "%d, %d and %d changes".formatted(first.size(), second.size(), third.size());
        }
    }

    /// A node as a client sees it.
    ///
    /// @param isHeld whether the node is ephemeral, or is the stand-in of an ephemeral node
    private record Node(String data, List<String> acl, boolean isHeld, Stat stat) {
        /// Returns the number that the next sequential child gets.
        int sequenceNumber() {
            return (stat.getCversion() + stat.getNumChildren()) / 2;
        }

        Map<String, Object> content() {
            return new TreeMap<>(Map.of("data", data, "acl", acl, "held", isHeld));
        }

        Map<String, Object> contentAndStat() {
            Map<String, Object> fields = content();
            fields.putAll(Map.of("czxid", stat.getCzxid(), "mzxid", stat.getMzxid(), "pzxid", stat.getPzxid()));
            fields.putAll(Map.of("ctime", stat.getCtime(), "mtime", stat.getMtime()));
            fields.putAll(Map.of("version", stat.getVersion(), "aversion", stat.getAversion()));
            fields.putAll(Map.of("cversion", stat.getCversion(), "numChildren", stat.getNumChildren()));
            fields.putAll(Map.of("dataLength", stat.getDataLength(), "sequenceNumber", sequenceNumber()));
            return fields;
        }
    }

    /// A session of the superuser.
    private record Session(ZooKeeper client) implements AutoCloseable {
        static Session open(String address) throws IOException {
            return asSuperuser(new ZooKeeper(address, SESSION_TIMEOUT_MILLIS, _ -> {}));
        }

        /// Continues this session with a new client.
        Session resume(String address) throws IOException {
            return asSuperuser(new ZooKeeper(
                    address, SESSION_TIMEOUT_MILLIS, _ -> {}, client.getSessionId(), client.getSessionPasswd()));
        }

        private static Session asSuperuser(ZooKeeper client) {
            client.addAuthInfo("digest", SUPER_LOGIN.getBytes(UTF_8));
            return new Session(client);
        }

        /// Reads all nodes, except `/zookeeper/config` and the follower's own nodes.
        Map<String, Node> tree() throws KeeperException, InterruptedException {
            Map<String, Node> nodes = new TreeMap<>();
            List<String> paths = new ArrayList<>(List.of("/"));
            while (!paths.isEmpty()) {
                String path = paths.removeLast();
                Node node = node(path);
                nodes.put(path, node);
                if (node.stat().getNumChildren() > 0) {
                    client.getChildren(path, false).stream()
                            .map(name -> (path.equals("/") ? "/" : path + "/") + name)
                            .filter(child -> !child.equals("/zookeeper/config") && !child.startsWith("/" + OWN_NAME))
                            .forEach(paths::add);
                }
            }
            return nodes;
        }

        private Node node(String path) throws KeeperException, InterruptedException {
            var stat = new Stat();
            byte[] data = client.getData(path, false, stat);
            List<ACL> acl = new ArrayList<>(client.getACL(path, null));
            boolean isStandIn = acl.removeIf(entry -> entry.getId().getId().startsWith(OWN_NAME));
            return new Node(
                    data == null ? "null" : MigrationCases.shown(data),
                    acl.stream().map(entry -> entry.toString().strip()).toList(),
                    isStandIn || stat.getEphemeralOwner() != 0,
                    stat);
        }

        boolean exists(String path) {
            try {
                return client.exists(path, false) != null;
            } catch (KeeperException | InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }

        /// Makes a write, and returns its zxid.
        long write() throws KeeperException, InterruptedException {
            return client.setData(ZooKeeperChanges.TOP, null, -1).getMzxid();
        }

        @Override
        public void close() {
            try {
                client.close();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Test
    @Tag("extended")
    void aDataDirectoryGivesTheTreeOfZooKeeper() {
        check("", 0, generated -> copyDirectory(generated, ""));
    }

    @ParameterizedTest
    @Tag("thorough")
    @ValueSource(strings = {"gz", "snappy"})
    void compressedSnapshotsAndSeparateLogsGiveTheTreeOfZooKeeper(String compression) {
        check("", compression.length(), generated -> copyDirectory(generated, compression));
    }

    @ParameterizedTest
    @Tag("thorough")
    @ValueSource(strings = {"", ZooKeeperChanges.TOP})
    void aLiveMigrationKeepsBothSidesEqual(String prefix) {
        check(prefix, 1, generated -> migrateLive(generated, prefix));
    }

    /// Each variant draws other cases from the same seeds.
    private static void check(String root, int variant, Differential.Comparison<Case, Difference> way) {
        Differential.of(random -> Case.generate(random, root, variant), reportingFailures(way))
                .allowing(ListedDifferences.parse(INTENDED))
                .check(1);
    }

    /// Starts a ZooKeeper that writes a snapshot after about 100 transactions.
    private static PeerServers startZooKeeper(Path home, String compression) throws IOException {
        String providers = "org.apache.zookeeper.server.auth.";
        return new KeyValueServers(1)
                .zooKeeper(
                        home,
                        "-XX:TieredStopAtLevel=1",
                        "-Dzookeeper.forceSync=no",
                        "-Dzookeeper.preAllocSize=1024",
                        "-Dzookeeper.snapCount=130",
                        "-Dzookeeper.snapshot.compression.method=" + compression,
                        "-Dzookeeper.extendedTypesEnabled=true",
                        "-Dznode.container.checkIntervalMs=100",
                        "-Dzookeeper.authProvider.1=" + providers + "SASLAuthenticationProvider",
                        "-Dzookeeper.authProvider.2=" + providers + "X509AuthenticationProvider",
                        "-Dzookeeper.DigestAuthenticationProvider.superDigest=" + SUPER_DIGEST);
    }

    private static TestCluster startCluster() {
        return TestCluster.inJvm(1, "--zookeeper-super-digest=" + SUPER_DIGEST, "--zookeeper-cleanup-interval=10ms")
                .withProtocols("zookeeper")
                .startAll();
    }

    /// Copies the directory of a killed server. The expected tree is the one that ZooKeeper has when
    /// it has restarted from the same logs, and the session with the ephemeral nodes has ended.
    private List<Difference> copyDirectory(Case generated, String compression) throws Exception {
        Path home = Files.createTempDirectory(folder, "case");
        try (PeerServers old = startZooKeeper(home, compression);
                TestCluster cluster = startCluster();
                var ctl = new MigrateCtl(cluster, "")) {
            String address = old.endpoints().getFirst();
            // The client stops while the server is down, so its session remains. It must not reconnect by itself:
            // ZooKeeper 3.9 neither serves nor closes a connection that arrives before it has created its database.
            // The client would wait for that connection until its session has expired.
            var owner = Session.open(address);
            try (owner) {
                ZooKeeperChanges.createTop(owner.client());
                ZooKeeperChanges.send(generated.first(), owner.client());
                old.kill(0);
            }
            Path data = home.resolve("m0");
            String command = "from zookeeper " + (compression.isEmpty() ? data : separateLogs(data));
            String output = ctl.run(3, command);
            ctl.run(3, command + " --compare");
            keepOnlyTheEmptySnapshot(data);
            old.restart(0);
            old.awaitServing();
            Map<String, Node> stopped;
            try (var resumed = owner.resume(address)) {
                stopped = resumed.tree();
            }
            long ephemerals = stopped.values().stream().filter(Node::isHeld).count();
            assertThat(output).contains("does not carry over: ephemeral nodes (" + ephemerals + ": ");
            try (var original = Session.open(address);
                    var ours =
                            Session.open(cluster.protocolAddresses("zookeeper").getFirst())) {
                Map<String, Node> expected = withoutLocks(original, stopped);
                List<Difference> found =
                        new ArrayList<>(compareAll("directory", expected, withoutLocks(ours, stopped)));
                assertThat(ours.write()).isGreaterThan(newestZxid(expected.values()));
                original.write();
                found.addAll(compare("expired", expire(original), expire(ours)));
                return found;
            }
        }
    }

    /// Reads the tree when the emptied parents of locks have expired. Each system gives its own zxids
    /// to the deletions since the stop, so a node that has lost a child gets its earlier `pzxid`.
    private static Map<String, Node> withoutLocks(Session session, Map<String, Node> stopped)
            throws KeeperException, InterruptedException {
        stopped.keySet().stream()
                .filter(path -> stopped.containsKey(path + "/" + ZooKeeperChanges.LOCK))
                .forEach(path -> awaitExpiry(session, path));
        Map<String, Node> nodes = session.tree();
        nodes.forEach((path, node) -> {
            Stat before = stopped.getOrDefault(path, node).stat();
            if (node.stat().getNumChildren() < before.getNumChildren()) {
                node.stat().setPzxid(Math.min(node.stat().getPzxid(), before.getPzxid()));
            }
        });
        return nodes;
    }

    /// Makes ZooKeeper replay all its logs. From a snapshot that it wrote during changes, it can
    /// restore a wrong tree, or fail to start (ZOOKEEPER-4689).
    private static void keepOnlyTheEmptySnapshot(Path data) throws IOException {
        try (Stream<Path> files = Files.list(data.resolve("version-2"))) {
            for (Path file : files.toList()) {
                if (file.getFileName().toString().matches("snapshot\\.[^0].*")) {
                    Files.delete(file);
                }
            }
        }
    }

    /// Copies the snapshots and the logs to two folders, and returns the arguments that name them.
    private String separateLogs(Path data) throws IOException {
        Path snapshots = Files.createTempDirectory(folder, "snapshots");
        Path logs = Files.createTempDirectory(folder, "logs");
        try (Stream<Path> files = Files.list(data.resolve("version-2"))) {
            for (Path file : files.toList()) {
                String name = file.getFileName().toString();
                Files.copy(file, (name.startsWith("log.") ? logs : snapshots).resolve(name));
            }
        }
        return snapshots + " --log-dir " + logs;
    }

    /// Empties all containers and TTL nodes, because only their expiry shows their kind to a client.
    /// Returns the nodes that remain.
    private static Map<String, Object> expire(Session session) throws KeeperException, InterruptedException {
        List<String> paths = List.copyOf(session.tree().keySet());
        for (String path : paths) {
            if (path.endsWith("/" + ZooKeeperChanges.KEEPER)) {
                session.client().delete(path, -1);
            }
        }
        paths.forEach(path -> awaitExpiry(session, path));
        return view(session.tree(), Node::content);
    }

    /// Waits until a node is gone, if it is one of those that expire without a child.
    private static void awaitExpiry(Session session, String path) {
        if (path.contains("/" + ZooKeeperChanges.EXPIRING)) {
            Polling.await(path + " expires", () -> !session.exists(path));
        }
    }

    private List<Difference> migrateLive(Case generated, String prefix) throws Exception {
        try (PeerServers old = startZooKeeper(Files.createTempDirectory(folder, "case"), "");
                TestCluster cluster = startCluster();
                var original = Session.open(old.endpoints().getFirst());
                var ours = Session.open(cluster.protocolAddresses("zookeeper").getFirst());
                var ctl = new MigrateCtl(cluster, "")) {
            ZooKeeperChanges.createTop(original.client());
            ZooKeeperChanges.send(generated.first(), original.client());
            String source = "zookeeper --from " + old.endpoints().getFirst() + " --from-auth digest:" + SUPER_LOGIN
                    + " --make-permanent" + (prefix.isEmpty() ? "" : " --prefix " + prefix);
            assertThat(ctl.run(0, "check " + source)).contains("quotas are not copied", "become persistent here");
            ctl.start("follow " + source).awaitOutput("phase: following");
            List<Difference> found =
                    new ArrayList<>(compareAll("copied", subtree(original, prefix), subtree(ours, prefix)));

            ZooKeeperChanges.send(generated.second(), original.client());
            ctl.run(0, "switch --when-idle 1");
            Map<String, Node> switched = subtree(original, prefix);
            found.addAll(compareAll("switched", switched, subtree(ours, prefix)));
            assertThat(ours.exists(ZooKeeperChanges.TOP + "-other")).isEqualTo(prefix.isEmpty());
            assertThat(ours.write()).isGreaterThan(newestZxid(switched.values()));

            ZooKeeperChanges.send(generated.third(), ours.client());
            // The cluster is read first, because after the rollback the follower would make it equal to ZooKeeper.
            Map<String, Node> expected = subtree(ours, prefix);
            ctl.run(0, "rollback");
            found.addAll(compareWayBack(subtree(original, prefix), expected));
            assertThat(original.write()).isGreaterThan(newestZxid(expected.values()));
            return found;
        }
    }

    /// Returns the nodes that a live migration with this prefix copies.
    private static Map<String, Node> subtree(Session session, String prefix)
            throws KeeperException, InterruptedException {
        Map<String, Node> nodes = session.tree();
        nodes.keySet()
                .removeIf(path -> !(path + "/").startsWith(prefix + "/") || (path + "/").startsWith("/zookeeper/"));
        return nodes;
    }

    private static List<Difference> compareAll(String stage, Map<String, Node> original, Map<String, Node> ours) {
        return compare(stage, view(original, Node::contentAndStat), view(ours, Node::contentAndStat));
    }

    /// No client can set a `Stat` in ZooKeeper. So the way back keeps the content of each node, and
    /// only makes sure that its version and its sequence number do not go back.
    private static List<Difference> compareWayBack(Map<String, Node> original, Map<String, Node> ours) {
        List<Difference> found =
                new ArrayList<>(compare("rolledBack", view(original, Node::content), view(ours, Node::content)));
        original.forEach((path, node) -> {
            Node copied = ours.getOrDefault(path, node);
            if (node.stat().getVersion() < copied.stat().getVersion()
                    || node.sequenceNumber() < copied.sequenceNumber()) {
                found.add(new Difference("wentBack " + path, "", node.toString(), copied.toString()));
            }
        });
        return found;
    }

    private static Map<String, Object> view(Map<String, Node> nodes, Function<Node, Object> fields) {
        Map<String, Object> view = new TreeMap<>();
        nodes.forEach((path, node) -> view.put(path, fields.apply(node)));
        return view;
    }

    private static long newestZxid(Collection<Node> nodes) {
        return nodes.stream()
                .mapToLong(node -> Math.max(node.stat().getMzxid(), node.stat().getPzxid()))
                .max()
                .orElseThrow();
    }
}
