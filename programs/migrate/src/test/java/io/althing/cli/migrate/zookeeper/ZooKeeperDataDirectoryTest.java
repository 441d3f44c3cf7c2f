package io.althing.cli.migrate.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.cli.zookeeper.RealZooKeeper;
import io.althing.client.admin.Znode;
import io.althing.client.kv.Bytes;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.persistence.FileTxnLog;
import org.apache.zookeeper.server.persistence.SnapStream;
import org.apache.zookeeper.server.persistence.SnapStream.StreamMode;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Reads what a real ZooKeeper server wrote, and compares it with what that server tells its
/// clients.
@Timeout(60)
class ZooKeeperDataDirectoryTest {
    private @TempDir Path directory;
    private RealZooKeeper zooKeeper;

    @BeforeEach
    void start() throws Exception {
        zooKeeper = new RealZooKeeper(directory.resolve("server"));
        zooKeeper.fill();
    }

    @AfterEach
    void stop() throws Exception {
        zooKeeper.close();
    }

    private ZooKeeperDataDirectory copy() throws IOException {
        Path copy = zooKeeper.copyFiles(directory.resolve("copy"));
        return ZooKeeperDataDirectory.read(copy, copy);
    }

    /// Returns the paths of the nodes that the server shows in another way than its files have
    /// them.
    private List<String> differences(ZooKeeperDataDirectory read) throws Exception {
        List<String> all = new ArrayList<>();
        for (Znode node : read.nodes().stream()
                .filter(each -> !each.path().equals("/zookeeper/config"))
                .toList()) {
            var stat = new Stat();
            byte[] data = zooKeeper.client().getData(node.path(), false, stat);
            var acl = zooKeeper.client().getACL(node.path(), null).stream()
                    .map(each -> new Znode.Acl(
                            each.getPerms(),
                            each.getId().getScheme(),
                            each.getId().getId()))
                    .toList();
            if (!Optional.ofNullable(data).map(Bytes::of).equals(node.data())
                    || !acl.equals(node.acl())
                    || !ZooKeeperDataDirectory.stat(stat).equals(node.stat())) {
                all.add(node.path());
            }
            zooKeeper.client().getChildren(node.path(), false).stream()
                    .map(name -> (node.path() + "/" + name).replace("//", "/"))
                    .filter(path -> find(read, path).isEmpty())
                    .forEach(all::add);
        }
        return all;
    }

    private static Optional<Znode> find(ZooKeeperDataDirectory read, String path) {
        return read.nodes().stream().filter(each -> each.path().equals(path)).findFirst();
    }

    private static List<Znode> children(ZooKeeperDataDirectory read, String path) {
        return read.nodes().stream()
                .filter(each -> each.path().matches(path + "/[^/]+") && each.kind() != Znode.Kind.EPHEMERAL)
                .toList();
    }

    @Test
    void aKilledServerHasItsChangesInTheLog() throws Exception {
        ZooKeeperDataDirectory read = copy();
        assertThat(differences(read)).isEmpty();
        assertThat(children(read, "/app"))
                .extracting(Znode::path)
                .containsExactly(
                        "/app/config",
                        "/app/empty",
                        "/app/late",
                        "/app/s-0000000002",
                        "/app/s-0000000004",
                        "/app/s-0000000005",
                        "/app/s-0000000006");
        assertThat(children(read, "/locks")).isEmpty();
        Znode locks = find(read, "/locks").orElseThrow();
        assertThat(locks.kind()).isEqualTo(Znode.Kind.CONTAINER);
        assertThat(locks.stat().createdChildren()).isEqualTo(5);
        Znode late = find(read, "/app/late").orElseThrow();
        assertThat(late.kind()).isEqualTo(Znode.Kind.TTL);
        assertThat(late.ttl()).isEqualTo(Duration.ofHours(1));
    }

    @ParameterizedTest
    @EnumSource(StreamMode.class)
    void aSnapshotIsReadWithTheLogAfterIt(StreamMode mode) throws Exception {
        SnapStream.setStreamMode(mode);
        try {
            zooKeeper.takeSnapshot();
        } finally {
            SnapStream.setStreamMode(StreamMode.DEFAULT_MODE);
        }
        zooKeeper.client().setData("/app", "after the snapshot".getBytes(), 0);
        Path copy = zooKeeper.copyFiles(directory.resolve("copy"));
        // Only the newest snapshot can be the source.
        Files.delete(RealZooKeeper.files(copy, "snapshot").getFirst());
        assertThat(differences(ZooKeeperDataDirectory.read(copy, copy))).isEmpty();
    }

    @Test
    void aSnapshotOfABusyServerIsReadWithTheChangesThatOverlapIt() throws Exception {
        var random = new Random(1);
        for (int round = 0; round < 10; round++) {
            zooKeeper.takeFuzzySnapshot(() -> change(random), () -> change(random));
            change(random);
            Path copy = zooKeeper.copyFiles(directory.resolve("copy-" + round));
            assertThat(differences(ZooKeeperDataDirectory.read(copy, copy)))
                    .as("round %d", round)
                    .isEmpty();
        }
    }

    /// Makes a few changes to so few nodes that they often return after a deletion.
    private void change(Random random) {
        List<String> paths = List.of("/a", "/a", "/a/b", "/a/b/c", "/d");
        for (int i = random.nextInt(20); i > 0; i--) {
            String path = paths.get(random.nextInt(paths.size()));
            List<ACL> acl = acl(random.nextInt(30));
            byte[] data = {(byte) i};
            try {
                switch (random.nextInt(6)) {
                    case 0 -> zooKeeper.client().setData(path, data, -1);
                    case 1 -> zooKeeper.client().setACL(path, acl, -1);
                    case 2 -> ZKUtil.deleteRecursive(zooKeeper.client(), path, 10);
                    default -> zooKeeper.client().create(path, data, acl, CreateMode.PERSISTENT);
                }
            } catch (KeeperException.NoNodeException | KeeperException.NodeExistsException _) {
                // The change does not fit the tree, so the log gets a failed transaction.
            } catch (KeeperException | InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /// Returns one of many different ACLs, which all allow everything.
    private static List<ACL> acl(int number) {
        return Arrays.asList(
                new ACL(Perms.ALL, Ids.ANYONE_ID_UNSAFE), new ACL(Perms.READ, new Id("ip", "10.0.0." + number)));
    }

    @Test
    void aNodeWhoseParentReturnedDuringTheSnapshotIsRead() throws Exception {
        ZooKeeper client = zooKeeper.client();
        client.create("/a", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        zooKeeper.takeFuzzySnapshot(() -> {}, unchecked(() -> {
            ZKUtil.deleteRecursive(client, "/a", 10);
            client.create("/a", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            client.create("/a/b", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }));
        assertThat(differences(copy())).isEmpty();
    }

    @Test
    void anAclThatIsNewerThanTheTableOfTheSnapshotIsRead() throws Exception {
        zooKeeper.takeFuzzySnapshot(() -> {}, unchecked(() -> {
            zooKeeper.client().setData("/app", new byte[1], -1);
            zooKeeper.client().setACL("/app", acl(1), -1);
        }));
        assertThat(differences(copy())).isEmpty();
    }

    private static Runnable unchecked(ThrowingCallable changes) {
        return () -> assertThatNoException().isThrownBy(changes);
    }

    @Test
    void aSnapshotThatNeedsAMissingLogIsRefused() throws Exception {
        zooKeeper.takeFuzzySnapshot(() -> {}, unchecked(() -> zooKeeper.client().setACL("/app", acl(1), -1)));
        Path copy = zooKeeper.copyFiles(directory.resolve("copy"));
        for (Path log : RealZooKeeper.files(copy, "log")) {
            Files.delete(log);
        }
        assertThatThrownBy(() -> ZooKeeperDataDirectory.read(copy, copy))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("the ACL of /app", "--log-dir");
    }

    /// ZooKeeper's settings are static, so in this process the server has those of the reader.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anotherProcessReadsASnapshotWithOrWithoutADigest(boolean hasDigest) throws Exception {
        boolean hadDigest = ZooKeeperServer.isDigestEnabled();
        boolean hadZxid = ZooKeeperServer.isSerializeLastProcessedZxidEnabled();
        ZooKeeperServer.setDigestEnabled(hasDigest);
        ZooKeeperServer.setSerializeLastProcessedZxidEnabled(true);
        try {
            zooKeeper.takeSnapshot();
        } finally {
            ZooKeeperServer.setDigestEnabled(hadDigest);
            ZooKeeperServer.setSerializeLastProcessedZxidEnabled(hadZxid);
        }
        Path copy = zooKeeper.copyFiles(directory.resolve("copy"));
        Files.delete(RealZooKeeper.files(copy, "snapshot").getFirst());
        Process reader = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        ChildCounter.class.getName(),
                        copy.toString())
                .redirectErrorStream(true)
                .start();
        assertThat(new String(reader.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("/app has 7 children");
    }

    static final class ChildCounter {
        private ChildCounter() {}

        public static void main(String[] arguments) throws IOException {
            Path data = Path.of(arguments[0]);
            int count =
                    children(ZooKeeperDataDirectory.read(data, data), "/app").size();
            System.out.println("/app has " + count + " children");
        }
    }

    @Test
    void aLogThatEndsWithinATransactionIsReadUpToIt() throws Exception {
        zooKeeper.client().create("/last", new byte[100], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        Path copy = zooKeeper.copyFiles(directory.resolve("copy"));
        try (RandomAccessFile log =
                new RandomAccessFile(RealZooKeeper.files(copy, "log").getLast().toFile(), "rw")) {
            log.setLength(endOfData(log) - 20);
        }
        assertThat(differences(ZooKeeperDataDirectory.read(copy, copy))).containsExactly("/", "/last");
    }

    /// ZooKeeper reserves space with zeros after the data.
    private static long endOfData(RandomAccessFile log) throws IOException {
        byte[] all = new byte[(int) log.length()];
        log.readFully(all);
        int end = all.length;
        while (all[end - 1] == 0) {
            end--;
        }
        return end;
    }

    @Test
    void aDamagedLogIsNamed() throws Exception {
        Path copy = zooKeeper.copyFiles(directory.resolve("copy"));
        try (RandomAccessFile log =
                new RandomAccessFile(RealZooKeeper.files(copy, "log").getLast().toFile(), "rw")) {
            log.seek(endOfData(log) / 2);
            log.write("damage".getBytes());
        }
        assertThatThrownBy(() -> ZooKeeperDataDirectory.read(copy, copy))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("is damaged after zxid 0x");
    }

    @Test
    void logsOfSeveralEpochsAreRead() throws Exception {
        writeLogsOfTwoEpochs();
        assertThat(differences(copy())).isEmpty();
    }

    /// The missing log is the first after the snapshot, one within an epoch, or the first of an epoch.
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3})
    void aMissingLogBeforeAnotherIsRefused(int missing) throws Exception {
        writeLogsOfTwoEpochs();
        Path copy = zooKeeper.copyFiles(directory.resolve("copy"));
        File[] logs = FileTxnLog.getLogFiles(copy.resolve("version-2").toFile().listFiles(), 0);
        assertThat(logs).hasSize(5);
        Files.delete(logs[missing].toPath());
        assertThatThrownBy(() -> ZooKeeperDataDirectory.read(copy, copy))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("lack the transactions between zxid 0x", "another server");
    }

    /// Adds two logs to the one that exists, and two more in a new epoch.
    private void writeLogsOfTwoEpochs() throws Exception {
        for (int i = 0; i < 4; i++) {
            zooKeeper.rollLog();
            if (i == 2) {
                zooKeeper.beginEpoch(3);
            }
            zooKeeper.client().create("/in-log-" + i, null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
    }

    @Test
    void aDirectoryWithoutASnapshotIsRefused() throws IOException {
        Path empty = Files.createDirectory(directory.resolve("empty"));
        assertThatThrownBy(() -> ZooKeeperDataDirectory.read(empty, empty))
                .hasMessageContaining("there is no snapshot in");
        Path missing = directory.resolve("missing");
        assertThatThrownBy(() -> ZooKeeperDataDirectory.read(missing, missing))
                .hasMessageContaining("there is no directory");
    }
}
