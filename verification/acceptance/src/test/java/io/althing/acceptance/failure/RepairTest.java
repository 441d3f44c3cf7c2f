package io.althing.acceptance.failure;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.acceptance.Requests;
import io.althing.server.CtlRunner;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.engine.RocksDbDirectory;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.FileTrees;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.ServerProgram;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.MemberListRequest;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Real member processes with lost or damaged files. Each test damages one of three members, and ends
/// when all three serve again.
class RepairTest {
    private static final int REFUSED = 3;
    private static final int UNFIT = 70;

    @TempDir
    static Path root;

    private static TestCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = TestCluster.ofProcesses(root, 3, "--snapshot-count", "50", "--corrupt-check-time", "1s")
                .startAll();
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private static void write(int count) throws Exception {
        try (Client client = Client.builder()
                .endpoints(cluster.urls().toArray(String[]::new))
                .build()) {
            for (int i = 0; i < count; i++) {
                client.getKVClient()
                        .put(CrashTest.bytes("k" + i), CrashTest.bytes("v" + i))
                        .get();
            }
        }
    }

    private static void flip(Path file, long offset) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(offset);
            int before = bytes.read();
            bytes.seek(offset);
            bytes.write(before ^ 0x10);
        }
    }

    private static Path first(Path directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .filter(Files::isRegularFile)
                    .sorted()
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static long voters(int asked) {
        ManagedChannel channel = Requests.connect(cluster.clientPort(asked));
        try {
            return Requests.of(ClusterGrpc.newBlockingStub(channel))
                    .memberList(MemberListRequest.getDefaultInstance())
                    .getMembersList()
                    .stream()
                    .filter(member -> !member.getIsLearner())
                    .count();
        } catch (StatusRuntimeException _) {
            return -1;
        } finally {
            channel.shutdownNow();
        }
    }

    private static void assertRejoins(int victim) throws Exception {
        cluster.restart(victim);
        cluster.awaitServing(victim);
        cluster.awaitEqualStates();
        Polling.await("three voters again", () -> voters(victim) == 3);
        write(10);
    }

    /// The folder that gets the damaged files of the next repair.
    private static Path quarantine(int victim) {
        return Stream.iterate(1, number -> number + 1)
                .map(number -> cluster.directory(victim).resolve("quarantine-" + number))
                .filter(Files::notExists)
                .findFirst()
                .orElseThrow();
    }

    private static void assertRepaired(int victim, Path quarantine) throws IOException {
        assertThat(quarantine.resolve("journal")).isDirectory();
        assertThat(quarantine.resolve("store")).isDirectory();
        assertThat(Files.readString(cluster.log(victim))).contains("event=quarantined");
    }

    @Test
    @Tag("thorough")
    void aDamagedJournalIsRepairedAutomatically() throws Exception {
        write(200);
        int victim = (cluster.leader() + 1) % 3;
        cluster.kill(victim);
        Path quarantine = quarantine(victim);
        flip(first(cluster.directory(victim).resolve("journal"), ""), 5_000);

        assertRejoins(victim);
        assertRepaired(victim, quarantine);
    }

    @Test
    @Tag("thorough")
    void aDamagedStoreIsRepairedUnlessDisabled() throws Exception {
        write(200);
        int victim = cluster.leader();
        assertThat(cluster.stop(victim)).isZero();
        Path quarantine = quarantine(victim);
        Files.delete(first(cluster.directory(victim).resolve("store"), ".sst"));

        List<String> flags = new ArrayList<>(cluster.flags(victim));
        flags.add("--auto-repair=false");
        Path log = root.resolve("unrepaired.log");
        assertThat(ChildProgram.awaitExit(ServerProgram.launch(log, flags))).isEqualTo(REFUSED);
        assertThat(Files.readString(log)).contains("is damaged");

        assertRejoins(victim);
        assertRepaired(victim, quarantine);

        // From then on it starts without a repair.
        cluster.kill(victim);
        Path next = quarantine(victim);
        assertRejoins(victim);
        assertThat(next).doesNotExist();
    }

    @Test
    void aMemberWithoutItsDiskCannotVoteAndIsReplacedByOneCommand() throws Exception {
        write(50);
        int victim = (cluster.leader() + 1) % 3;
        int other = (victim + 1) % 3;
        cluster.kill(victim);

        // With its identity alone.
        erase(cluster.directory(victim).resolve("journal"));
        erase(cluster.directory(victim).resolve("store"));
        erase(cluster.directory(victim).resolve("journal-end"));
        assertThat(logOfRefusal(victim)).contains("another data directory");

        erase(cluster.directory(victim));
        assertThat(logOfRefusal(victim)).contains("althing ctl member replace");
        write(10);

        String output = CtlRunner.output(
                "member",
                "replace",
                "m" + victim,
                "--endpoints",
                cluster.url(other).substring(7));
        assertThat(output).contains("takes the place of");
        assertRejoins(victim);
    }

    @Test
    void aLeaderThatReturnsWithAnOldCopyOfItsDirectoryRejoinsByItself() throws Exception {
        write(10);
        int victim = cluster.leader();
        Path copy = Files.createDirectory(root.resolve("old-copy"));
        cluster.kill(victim);
        FileTrees.copy(cluster.directory(victim), copy);
        assertRejoins(victim);
        write(10);
        cluster.awaitEqualStates();
        cluster.kill(victim);
        FileTrees.delete(cluster.directory(victim));
        Files.move(copy, cluster.directory(victim));

        assertRejoins(victim);

        Polling.await("the end of the abstention", () -> wholeLog(victim).contains("event=rejoined"));
        assertThat(wholeLog(victim)).contains("event=old_data_noticed");
    }

    /// Unlike `cluster.logs()`, this still has a line after the member has written many more.
    private static String wholeLog(int member) {
        try {
            return new String(Files.readAllBytes(cluster.log(member)), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String logOfRefusal(int victim) throws IOException {
        Files.delete(cluster.log(victim));
        cluster.restart(victim);
        assertThat(ChildProgram.awaitExit(cluster.process(victim))).isEqualTo(REFUSED);
        return Files.readString(cluster.log(victim));
    }

    @Test
    @Tag("thorough")
    void aMemberWithADifferentStateStopsAndIsRepaired() throws Exception {
        write(50);
        int victim = cluster.leader();
        int other = (victim + 1) % 3;
        assertThat(cluster.stop(victim)).isZero();
        Path quarantine = quarantine(victim);
        tamper(cluster.directory(victim).resolve("store"));
        cluster.restart(victim);
        write(10);
        assertThat(ChildProgram.awaitExit(cluster.process(victim))).isEqualTo(UNFIT);
        assertThat(Files.readString(cluster.log(victim))).contains("differs from that of the majority");
        assertThat(alarms(other)).isOne();
        write(10);

        assertRejoins(victim);
        assertRepaired(victim, quarantine);
        assertThat(alarms(other)).isZero();
    }

    /// Like a bug of the program: all checksums are right, but the content is wrong.
    private static void tamper(Path store) {
        byte[] state = {'A'};
        try (Engine engine = new RocksDbDirectory(store).open()) {
            byte[] row = Objects.requireNonNull(engine.get(Column.META, state)).clone();
            row[5 * Long.BYTES] ^= 1; // the last byte of the hash of the state
            Engine.Batch batch = engine.newBatch();
            batch.put(Column.META, state, row);
            engine.write(batch);
            engine.flush();
        }
    }

    private static int alarms(int asked) throws Exception {
        try (Client client = Client.builder().endpoints(cluster.url(asked)).build()) {
            return client.getMaintenanceClient().listAlarms().get().getAlarms().size();
        }
    }

    private static void erase(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
