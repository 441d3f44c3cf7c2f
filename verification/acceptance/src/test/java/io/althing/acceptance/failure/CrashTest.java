package io.althing.acceptance.failure;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.acceptance.Requests;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DefragmentRequest;
import io.etcd.jetcd.api.HashKVRequest;
import io.etcd.jetcd.api.HashKVResponse;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.options.GetOption;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Members are killed under load, also during compaction and defragmentation: repeating these at the
/// start must lead to the same history as on other members (etcd's issues 13766, 14685 and 17780).
@Tag("thorough")
class CrashTest {
    private static final int WRITERS = 4;
    private static final int WRITES_BETWEEN_KILLS = 150;
    private static final int CHANGES_BETWEEN_KILLS = 50;

    /// Writes continue while members start, which needs the CPU too.
    private static final long REST_NANOS = 10_000_000;

    private static final int ROUNDS = Integer.getInteger("althing.effort", 1);
    private static final int KEYS = 50;

    @TempDir
    static Path root;

    private static TestCluster cluster;

    private final Map<String, String> acknowledged = new ConcurrentHashMap<>();
    private final AtomicLong written = new AtomicLong();
    private final AtomicLong revision = new AtomicLong();
    private final AtomicBoolean isOver = new AtomicBoolean();

    @BeforeAll
    static void start() throws IOException {
        cluster = TestCluster.ofProcesses(root, 3, "--snapshot-count=500");
        // A killed member must leave nothing there.
        cluster.withEnvironment("JAVA_TOOL_OPTIONS", "-Djava.io.tmpdir=" + Files.createDirectory(root.resolve("tmp")));
        cluster.startAll();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    @Test
    void killsAmidCompactionAndDefragmentationLoseNothingAndLeaveEqualHistories() throws Exception {
        try (Client client = Client.builder()
                .endpoints(cluster.urls().toArray(String[]::new))
                .build()) {
            List<Thread> writers = new ArrayList<>();
            writers.add(Thread.ofVirtual().start(this::putAndDelete));
            for (int i = 0; i < WRITERS; i++) {
                int writer = i;
                writers.add(Thread.ofVirtual().start(() -> write(client, writer)));
            }
            for (int round = 0; round < ROUNDS; round++) {
                awaitWrites();
                int victim = (cluster.leader() + round) % 3;
                long before = localRevision(victim);
                killAmidDefragmentation(victim);
                awaitWrites();
                cluster.restart(victim);
                assertThat(localRevision(victim))
                        .as("the first response after the restart")
                        .isGreaterThanOrEqualTo(before);
                cluster.awaitServing(victim);
            }
            isOver.set(true);
            for (Thread writer : writers) {
                writer.join();
            }
        }
        cluster.awaitEqualStates();
        for (int i = 0; i < cluster.size(); i++) {
            assertHasEverything(cluster.url(i));
        }
        assertHistoriesAreEqual();
        assertThat(root.resolve("tmp")).isEmptyDirectory();
    }

    private void killAmidDefragmentation(int victim) {
        ManagedChannel channel = Requests.connect(cluster.clientPort(victim));
        try {
            // Its response comes before old versions are deleted.
            Requests.of(KVGrpc.newBlockingStub(channel))
                    .compact(CompactionRequest.newBuilder()
                            .setRevision(revision.get())
                            .build());
            MaintenanceGrpc.newFutureStub(channel).defragment(DefragmentRequest.getDefaultInstance());
            // The defragmentation has arrived when a later request gets a response.
            Requests.of(KVGrpc.newBlockingStub(channel))
                    .range(Requests.get("any").setSerializable(true).build());
        } finally {
            cluster.kill(victim);
            channel.shutdownNow();
        }
    }

    private void assertHistoriesAreEqual() {
        HashKVResponse first = hash(0);
        assertThat(first.getHeader().getRevision()).isGreaterThanOrEqualTo(revision.get());
        for (int i = 1; i < 3; i++) {
            HashKVResponse other = hash(i);
            assertThat(other.getHash()).as("member %d", i).isEqualTo(first.getHash());
            assertThat(other.getCompactRevision()).isEqualTo(first.getCompactRevision());
        }
    }

    /// The revision of a member's first response to a serializable read.
    private static long localRevision(int member) {
        AtomicLong revision = new AtomicLong();
        Polling.await("a response of member " + member, () -> {
            ManagedChannel channel = Requests.connect(cluster.clientPort(member));
            try {
                revision.set(KVGrpc.newBlockingStub(channel)
                        .range(Requests.get("any").setSerializable(true).build())
                        .getHeader()
                        .getRevision());
                return true;
            } catch (StatusRuntimeException e) {
                return false;
            } finally {
                channel.shutdownNow();
            }
        });
        return revision.get();
    }

    private void awaitWrites() {
        int enough = acknowledged.size() + WRITES_BETWEEN_KILLS;
        long enoughChanges = written.get() + CHANGES_BETWEEN_KILLS;
        Polling.await("acknowledged writes", () -> acknowledged.size() >= enough && written.get() >= enoughChanges);
    }

    private void write(Client client, int writer) {
        for (int i = 0; !isOver.get(); i++) {
            String key = "w" + writer + "-" + i;
            try {
                client.getKVClient().put(bytes(key), bytes("v" + i)).get(10, TimeUnit.SECONDS);
                acknowledged.put(key, "v" + i);
                LockSupport.parkNanos(REST_NANOS);
            } catch (ExecutionException | TimeoutException e) {
                // Not acknowledged: it may or may not exist.
                continue;
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private void assertHasEverything(String endpoint) throws Exception {
        try (Client one = Client.builder()
                .endpoints(endpoint)
                .maxInboundMessageSize(256 << 20)
                .build()) {
            Map<String, String> found = new ConcurrentHashMap<>();
            GetOption all =
                    GetOption.builder().isPrefix(true).withSerializable(true).build();
            one.getKVClient()
                    .get(bytes("w"), all)
                    .get(30, TimeUnit.SECONDS)
                    .getKvs()
                    .forEach(pair ->
                            found.put(pair.getKey().toString(), pair.getValue().toString()));
            assertThat(found).containsAllEntriesOf(acknowledged);
        }
    }

    /// Puts and deletions in turn, so that a compaction may end with a deletion.
    private void putAndDelete() {
        ManagedChannel[] channels = new ManagedChannel[3];
        for (int i = 0; i < 3; i++) {
            channels[i] = Requests.connect(cluster.clientPort(i));
        }
        for (int i = 0; !isOver.get(); i++) {
            var kv = Requests.of(KVGrpc.newBlockingStub(channels[i % 3]));
            String key = "k" + i % KEYS;
            try {
                long seen = i % 5 == 4
                        ? kv.txn(Requests.txn(Requests.delete(key, key + "\0")).build())
                                .getHeader()
                                .getRevision()
                        : kv.put(Requests.pair(key, "v" + i).build())
                                .getHeader()
                                .getRevision();
                revision.accumulateAndGet(seen, Math::max);
                written.incrementAndGet();
                LockSupport.parkNanos(REST_NANOS);
            } catch (StatusRuntimeException e) {
                // Not acknowledged: the member is being killed.
                continue;
            }
        }
        for (ManagedChannel channel : channels) {
            channel.shutdownNow();
        }
    }

    private static HashKVResponse hash(int member) {
        ManagedChannel channel = Requests.connect(cluster.clientPort(member));
        try {
            return Requests.of(MaintenanceGrpc.newBlockingStub(channel)).hashKV(HashKVRequest.getDefaultInstance());
        } finally {
            channel.shutdownNow();
        }
    }
}
