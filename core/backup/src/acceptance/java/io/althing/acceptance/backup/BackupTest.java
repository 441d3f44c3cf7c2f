package io.althing.acceptance.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.althing.acceptance.Requests;
import io.althing.server.CtlRunner;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Continuous backups of members that crash, and clusters that are restored to a point in time.
@Timeout(value = 8, unit = TimeUnit.MINUTES)
class BackupTest {
    private static final int KEYS = 40;
    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

    @TempDir
    Path root;

    /// The content at each revision, as recorded by the only writer.
    private final TreeMap<Long, SortedMap<String, String>> history = new TreeMap<>();

    private final Random random = new Random(23);

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private void put(TestCluster cluster, int member, int count) {
        ManagedChannel channel = Requests.connect(cluster.clientPort(member));
        try {
            KVGrpc.KVBlockingStub kv = Requests.of(KVGrpc.newBlockingStub(channel));
            for (int i = 0; i < count; i++) {
                String key = "key" + random.nextInt(KEYS);
                String value = "value" + random.nextInt() + "x".repeat(random.nextInt(200));
                long revision = kv.put(PutRequest.newBuilder()
                                .setKey(bytes(key))
                                .setValue(bytes(value))
                                .build())
                        .getHeader()
                        .getRevision();
                SortedMap<String, String> now = history.isEmpty()
                        ? new TreeMap<>()
                        : new TreeMap<>(history.lastEntry().getValue());
                now.put(key, value);
                history.put(revision, now);
            }
        } finally {
            channel.shutdownNow();
        }
    }

    private static SortedMap<String, String> content(TestCluster cluster, int member) {
        ManagedChannel channel = Requests.connect(cluster.clientPort(member));
        try {
            SortedMap<String, String> content = new TreeMap<>();
            RangeRequest all =
                    RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build();
            for (KeyValue each : KVGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(30, TimeUnit.SECONDS)
                    .range(all)
                    .getKvsList()) {
                content.put(each.getKey().toStringUtf8(), each.getValue().toStringUtf8());
            }
            return content;
        } catch (StatusRuntimeException e) {
            throw new AssertionError(e);
        } finally {
            channel.shutdownNow();
        }
    }

    /// Waits until the leader has archived all applied entries, and returns the time.
    private static Instant archived(TestCluster cluster) {
        int leader = cluster.leader();
        // A follower may acknowledge a write before the leader applies it; the health check reads it.
        cluster.awaitServing(leader);
        long applied = cluster.metric(leader, "etcd_server_proposals_applied_total");
        Polling.await(
                "entry " + applied + " is archived" + cluster.logs(),
                () -> cluster.metric(leader, "althing_backup_archived_index") >= applied);
        return Instant.now();
    }

    private Path vault() {
        return root.resolve("vault");
    }

    private List<Path> objects(String kind) throws IOException {
        try (Stream<Path> all = Files.walk(vault())) {
            return all.filter(Files::isRegularFile)
                    .filter(file -> file.toString().contains("/" + kind + "/"))
                    .sorted()
                    .toList();
        }
    }

    private String restore(TestCluster cluster, int member, String... point) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("snapshot", "restore", "--from", vault().toString()));
        List<String> flags = cluster.flags(member);
        for (int at = 0; at < flags.size(); at += 2) {
            String flag = flags.get(at);
            if (!flag.contains("client-urls") && !flag.startsWith("--listen") && !flag.startsWith("--backup")) {
                arguments.addAll(flags.subList(at, at + 2));
            }
        }
        arguments.addAll(List.of(point));
        return CtlRunner.output(arguments.toArray(String[]::new));
    }

    private static String found(String pattern, String text) {
        Matcher found = Pattern.compile(pattern).matcher(text);
        assertThat(found.find()).as(text).isTrue();
        return found.group(1);
    }

    /// Restores into a cluster of one member, and returns its content.
    private SortedMap<String, String> restored(String name, String... point) throws IOException {
        try (TestCluster cluster = TestCluster.ofProcesses(Files.createDirectory(root.resolve(name)), 1)) {
            cluster.withToken(name);
            assertThat(restore(cluster, 0, point)).contains("restored member m0");
            cluster.startAll();
            return content(cluster, 0);
        }
    }

    @Test
    @Tag("thorough")
    void everyRevisionCanBeRestoredAfterACrashOfTheLeaderAndOfTheCluster() throws IOException {
        try (TestCluster cluster = TestCluster.ofProcesses(
                root,
                3,
                "--backup-to",
                vault().toString(),
                "--backup-interval",
                "200ms",
                "--snapshot-count",
                "50",
                "--snapshot-catchup-entries",
                "10")) {
            cluster.startAll();
            put(cluster, 0, 150);
            archived(cluster);
            put(cluster, 1, 150);
            Instant before = archived(cluster);
            long revisionBefore = history.lastKey();
            int killed = cluster.leader();
            cluster.kill(killed);
            put(cluster, (killed + 1) % 3, 150);
            archived(cluster);
            cluster.restart(killed);
            put(cluster, (killed + 1) % 3, 100);
            archived(cluster);
            Polling.await("a full copy" + cluster.logs(), () -> isCopied());

            String list = CtlRunner.output("backup", "list", "--from", vault().toString());
            assertThat(list).contains("full copy  ").contains("log        ").doesNotContain("missing");
            assertThat(CtlRunner.output("backup", "verify", "--from", vault().toString()))
                    .contains("All hashes match.");

            assertThat(restored("time", "--at", before.toString())).isEqualTo(history.get(revisionBefore));
            // A test of the archiver restores all revisions.
            long revision = 200 + random.nextInt(330);
            assertThat(restored("revision", "--revision", Long.toString(revision)))
                    .as("at revision " + revision)
                    .isEqualTo(history.floorEntry(revision).getValue());
        }
        assertLossIsRefused();
        assertALostClusterIsRestoredAndContinuesTheSameBackup();
    }

    private boolean isCopied() {
        try {
            return objects("full").stream().anyMatch(file -> file.endsWith("manifest"));
        } catch (IOException e) {
            return false;
        }
    }

    private void assertLossIsRefused() throws IOException {
        List<Path> pieces = objects("log");
        Path piece = pieces.get(pieces.size() / 2);
        byte[] good = Files.readAllBytes(piece);
        byte[] damaged = good.clone();
        damaged[damaged.length / 2] ^= 1;
        Files.write(piece, damaged);
        Path target = Files.createDirectory(root.resolve("refused"));
        try (TestCluster cluster = TestCluster.ofProcesses(target, 1)) {
            assertThat(restore(cluster, 0, "--index", lastIndex(pieces)))
                    .startsWith("althing: " + piece + " is damaged: its content does not match the hash at its end");
            assertThat(CtlRunner.output("backup", "verify", "--from", vault().toString()))
                    .contains("1 fault in the backups:")
                    .contains("fault: " + piece + " is damaged");
            Files.delete(piece);
            assertThat(restore(cluster, 0, "--index", lastIndex(pieces)))
                    .contains("of the log are missing in the backup: they were lost or never archived");
            assertThat(target).as("no partial restore").isEmptyDirectory();
        }
        Files.write(piece, good);
    }

    private static String lastIndex(List<Path> pieces) {
        return found("-0*(\\d+)-t", pieces.getLast().toString());
    }

    private void assertALostClusterIsRestoredAndContinuesTheSameBackup() throws IOException {
        String[] flags = {"--backup-to", vault().toString(), "--backup-interval", "200ms"};
        try (TestCluster cluster = TestCluster.ofProcesses(Files.createDirectory(root.resolve("new")), 3, flags)) {
            cluster.withToken("restored");
            List<String> states = new ArrayList<>();
            String point = "--at";
            String value = "latest";
            for (int i = 0; i < cluster.size(); i++) {
                String said = restore(cluster, i, point, value);
                states.add(found("(state [0-9a-f]+ at 1/\\d+)", said));
                // The output for the first member contains the flags for the others.
                point = "--index";
                value = found("--index (\\d+)", said);
            }
            assertThat(states).hasSize(3).allMatch(states.getFirst()::equals);
            cluster.startAll();
            assertThat(content(cluster, 1)).isEqualTo(history.lastEntry().getValue());
            put(cluster, 2, 10);
            assertThat(history.lastKey()).as("no revision is used again").isGreaterThan(1_000_000_000);
            archived(cluster);
            // The archived index rises as soon as a full copy begins.
            Polling.await(
                    "a complete full copy",
                    () -> IntStream.range(0, cluster.size())
                            .anyMatch(i -> cluster.metric(i, "althing_backup_fulls_total") > 0));
            assertThat(CtlRunner.output("backup", "list", "--from", vault().toString()))
                    .containsSubsequence("cluster ", "cluster ");
        }
    }

    @Test
    void membersServeWhileTheBackupStorageIsUnavailable() throws IOException {
        Files.write(vault(), new byte[1]);
        try (TestCluster cluster =
                TestCluster.ofProcesses(root, 1, "--backup-to", vault().toString(), "--backup-interval", "200ms")) {
            cluster.startAll();
            put(cluster, 0, 20);
            Polling.await("failures are counted", () -> cluster.metric(0, "althing_backup_failures_total") > 0);
            assertThat(content(cluster, 0)).isEqualTo(history.lastEntry().getValue());
            assertThat(cluster.metric(0, "althing_backup_last_success_timestamp_seconds"))
                    .isZero();
            assertThat(Files.readString(cluster.log(0)))
                    .contains("event=backup_failed why=\"")
                    .contains("is not a directory");
            Files.delete(vault());
            Polling.await("it is backed up" + cluster.logs(), () -> isCopied());
        }
        assertThat(restored("later")).isEqualTo(history.lastEntry().getValue());
    }
}
