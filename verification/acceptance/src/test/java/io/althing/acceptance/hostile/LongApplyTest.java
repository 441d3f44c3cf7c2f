package io.althing.acceptance.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.althing.acceptance.Requests;
import io.althing.testkit.TestCluster;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Requests that keep the apply thread of a real member busy, beside another client that writes.
///
/// The test prints the longest wait of that client for each request, which is below a second on an
/// idle machine. It does not check the wait, because that depends on the load of the machine.
@Tag("thorough")
@Timeout(900)
class LongApplyTest {
    private static final int KEYS = 500_000;
    private static final int PUTS_PER_TRANSACTION = 125;
    private static final ByteString FROM = Requests.bytes("/prefix/");
    private static final ByteString TO = Requests.bytes("/prefix0");

    @TempDir
    Path root;

    private TestCluster cluster;
    private ManagedChannel client;
    private ManagedChannel other;

    @BeforeEach
    void start() {
        // The options are those of `./althing serve`: both JIT compilers and the default heap.
        cluster = TestCluster.ofProcesses(root, 1)
                .withJvmOptions("-Xmx1g", "-XX:TieredStopAtLevel=4", "-Djdk.reflect.useNativeAccessorOnly=false")
                .withProtocols("consul")
                .startAll();
        client = Requests.connect(cluster.clientPort(0));
        other = Requests.connect(cluster.clientPort(0));
    }

    @AfterEach
    void stop() {
        client.shutdownNow();
        other.shutdownNow();
        cluster.close();
    }

    @Test
    void largeRequestsEndAndOtherClientsGoOnWriting() throws Exception {
        for (int done = 0; done < KEYS; done += PUTS_PER_TRANSACTION) {
            var puts = IntStream.range(done, done + PUTS_PER_TRANSACTION)
                    .mapToObj(i -> Requests.put("/prefix/key-%08d".formatted(i), "value"));
            keys(client)
                    .txn(TxnRequest.newBuilder().addAllSuccess(puts.toList()).build());
        }
        var oldest =
                firstKey().setSortTarget(RangeRequest.SortTarget.CREATE).setSortOrder(RangeRequest.SortOrder.ASCEND);
        var deletion = DeleteRangeRequest.newBuilder().setKey(FROM).setRangeEnd(TO);
        var softly = new SoftAssertions();

        softly.assertThat(beside("sorted read", () -> keys(client).range(oldest.build())))
                .contains("/prefix/key-00000000");
        softly.assertThat(beside("put and sorted read", () -> keys(client).txn(putAndReads(oldest, 1))))
                .contains("/prefix/key-00000000");
        softly.assertThat(beside("deletion", () -> keys(client).deleteRange(deletion.build())))
                .contains("deleted: " + KEYS);
        long revision = keys(client).range(firstKey().build()).getHeader().getRevision();
        TxnRequest pastReads = putAndReads(firstKey().setRevision(revision), 127);
        softly.assertThat(beside(
                        "put and 127 reads of the past", () -> keys(client).txn(pastReads)))
                .contains("INVALID_ARGUMENT", "steps");
        var compaction = CompactionRequest.newBuilder().setRevision(revision).setPhysical(true);
        softly.assertThat(beside("compaction", () -> keys(client).compact(compaction.build())))
                .contains("revision");
        softly.assertThat(beside(
                        "the same reads after the compaction",
                        () -> keys(client).txn(pastReads)))
                .contains("succeeded: true");
        for (int i = 0; i < 2; i++) {
            softly.assertThat(beside("Consul's 14 x 6,000 tags", this::alternateTags))
                    .isEqualTo("200");
        }
        softly.assertThat(cluster.logs()).doesNotContain("skip-command");
        softly.assertAll();
        assertThat(keys(client).range(firstKey().build()).getCount()).isZero();
    }

    private static KVGrpc.KVBlockingStub keys(ManagedChannel channel) {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(5, TimeUnit.MINUTES);
    }

    private static RangeRequest.Builder firstKey() {
        return RangeRequest.newBuilder().setKey(FROM).setRangeEnd(TO).setLimit(1);
    }

    private static TxnRequest putAndReads(RangeRequest.Builder read, int reads) {
        var request = TxnRequest.newBuilder().addSuccess(Requests.put("written", "value"));
        IntStream.range(0, reads)
                .forEach(_ -> request.addSuccess(RequestOp.newBuilder().setRequestRange(read)));
        return request.build();
    }

    private int alternateTags() throws Exception {
        String set = """
                {"Service":{"Verb":"set","Node":"n","Service":{"ID":"s","Service":"s","Tags":[%s]}}}""";
        String body = IntStream.range(0, 14)
                .mapToObj(i -> IntStream.range(0, 6_000)
                        .mapToObj(tag -> "\"" + "ab".charAt(i % 2) + Integer.toString(tag, 36) + "\"")
                        .collect(Collectors.joining(",")))
                .map(set::formatted)
                .collect(Collectors.joining(
                        ",",
                        "[{\"Node\":{\"Verb\":\"set\",\"Node\":{\"Node\":\"n\",\"Address\":\"10.0.0.1\"}}},",
                        "]"));
        var url = URI.create("http://" + cluster.protocolAddresses("consul").getFirst() + "/v1/txn");
        try (HttpClient http = HttpClient.newHttpClient()) {
            var request = HttpRequest.newBuilder(url).PUT(HttpRequest.BodyPublishers.ofString(body));
            return http.send(request.build(), HttpResponse.BodyHandlers.discarding())
                    .statusCode();
        }
    }

    /// Sends a request, and writes on another connection until it ends. Returns its response or its
    /// error.
    private String beside(String name, Callable<?> request) throws Exception {
        var outcome = new FutureTask<>(() -> outcomeOf(request));
        long cpuMillis = -processorMillis();
        Thread.ofVirtual().start(outcome);
        long longestNanos = 0;
        int failures = 0;
        do {
            long began = System.nanoTime();
            String written =
                    outcomeOf(() -> keys(other).put(Requests.pair("other", "").build()));
            failures += written.contains("revision") ? 0 : 1;
            longestNanos = Math.max(longestNanos, System.nanoTime() - began);
        } while (!outcome.isDone());
        System.out.printf(
                "%-36s longest wait of another writer: %,6d ms; failed writes: %d; member's processor time: %,6d ms%n",
                name, longestNanos / 1_000_000, failures, cpuMillis + processorMillis());
        return outcome.get();
    }

    private long processorMillis() {
        return cluster.process(0).info().totalCpuDuration().orElseThrow().toMillis();
    }

    private static String outcomeOf(Callable<?> request) throws Exception {
        try {
            return request.call().toString();
        } catch (StatusRuntimeException e) {
            return e.getMessage();
        }
    }
}
