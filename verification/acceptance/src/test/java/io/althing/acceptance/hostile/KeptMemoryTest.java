package io.althing.acceptance.hostile;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.althing.acceptance.Requests;
import io.althing.api.v1.ConfigNamespace;
import io.althing.api.v1.ConfigsGrpc;
import io.althing.api.v1.WatchConfigRequest;
import io.althing.api.v1.WatchedConfig;
import io.althing.bench.harness.LiveHeap;
import io.althing.client.Althing;
import io.althing.protocol.seata.wire.Frame;
import io.althing.testkit.TestCluster;
import io.althing.testkit.redis.RespClient;
import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.LeaderRequest;
import io.grpc.ManagedChannel;
import io.netty.buffer.ByteBufUtil;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.seata.core.protocol.RegisterRMRequest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares a member's real heap with the memory that its pools count, while idle clients are
/// connected. What a member keeps of an answered request must be counted, or else a client can fill
/// the heap with many connections. Each request here needs at least 50 KB in the heap.
@Tag("thorough")
class KeptMemoryTest {
    private static final int CLIENTS = 50;
    private static final long UNCOUNTED_BYTES_MAX = 30_000;
    private static final Pattern HELD =
            Pattern.compile("(?m)^althing_budget_class_held_bytes\\{class=\"(?!direct)\\w+\"} (\\S+)$");

    @TempDir
    static Path root;

    private static TestCluster cluster;

    @BeforeAll
    static void start() {
        cluster = TestCluster.ofProcesses(root, 1)
                .withJvmOptions("-Xmx1g")
                .withProtocols("redis", "nacos", "seata")
                .startAll();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static long uncountedBytes() throws IOException {
        long heapBytes = LiveHeap.bytes(cluster.process(0).pid());
        return heapBytes
                - (long) HELD.matcher(cluster.metrics(0))
                        .results()
                        .mapToDouble(each -> Double.parseDouble(each.group(1)))
                        .sum();
    }

    /// The first half of the clients loads classes and fills buffers, so only the second half is measured.
    ///
    /// @param client connects one client, and returns when its request is answered
    private static void assertCounted(Callable<AutoCloseable> client) throws Exception {
        List<AutoCloseable> connected = new ArrayList<>();
        try {
            long before = 0;
            for (int i = 0; i < 2 * CLIENTS; i++) {
                before = i == CLIENTS ? uncountedBytes() : before;
                connected.add(client.call());
            }
            long bytes = (uncountedBytes() - before) / CLIENTS;
            assertThat(bytes).as("uncounted bytes for each client").isLessThan(UNCOUNTED_BYTES_MAX);
        } finally {
            for (AutoCloseable each : connected) {
                each.close();
            }
        }
    }

    private static void assertCounted(int port, byte[] request) throws Exception {
        assertCounted(() -> {
            var connection = new RawConnection(port).send(request);
            assertThat(connection.read()).isNotNegative();
            return connection;
        });
    }

    private static byte[] http(String line, String headers, String body) {
        return (line + " HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: " + body.length() + "\r\n" + headers + "\r\n"
                        + body)
                .getBytes(US_ASCII);
    }

    @Test
    void theHeadOfARequestToTheHttpPortOfAProtocol() throws Exception {
        assertCounted(
                cluster.protocolPort(0, "nacos"), http("GET /" + "a".repeat(30_000), "a: b\r\n".repeat(2_000), ""));
    }

    @Test
    void theHeadOfARequestToARouteOfTheClientPort() throws Exception {
        assertCounted(cluster.clientPort(0), http("POST /sso/status", "a: b\r\n".repeat(1_200), ""));
    }

    @Test
    void theBodyOfARequestToTheGateway() throws Exception {
        String json = "{\"key\":\"" + "A".repeat(400_000) + "\"}";
        assertCounted(cluster.clientPort(0), http("POST /v3/kv/range", "", json));
    }

    @Test
    void aBlockingPopOfRedis() throws Exception {
        String pop = RespClient.encode(List.of("BLPOP", "k".repeat(400_000), "0.001"));
        assertCounted(cluster.protocolPort(0, "redis"), pop.getBytes(US_ASCII));
    }

    @Test
    void theResourcesOfAClientOfSeata() throws Exception {
        var registration = new RegisterRMRequest("shop", "group");
        registration.setResourceIds(
                IntStream.range(0, 200).mapToObj(i -> i + "r".repeat(1_000)).collect(Collectors.joining(",")));
        assertCounted(
                cluster.protocolPort(0, "seata"),
                ByteBufUtil.getBytes(new Frame(Frame.Type.REQUEST, 1, registration).encode()));
    }

    @Test
    void theQueueThatAnObserverOfAnElectionFollows() throws Exception {
        try (Althing althing = cluster.connect()) {
            IntStream.range(0, 100)
                    .forEach(i ->
                            althing.kv().put("e/" + i + "k".repeat(3_000), "").await());
        }
        assertCounted(() -> {
            ManagedChannel channel = Requests.connect(cluster.clientPort(0));
            var request = LeaderRequest.newBuilder().setName(ByteString.copyFromUtf8("e"));
            ElectionGrpc.newBlockingStub(channel).observe(request.build()).next();
            return channel::shutdownNow;
        });
    }

    @Test
    void theNamespacesOfAWatchOfConfiguration() throws Exception {
        var request = WatchConfigRequest.newBuilder();
        for (int i = 0; i < 100; i++) {
            request.addAdd(WatchedConfig.newBuilder()
                    .setNamespace(
                            ConfigNamespace.newBuilder().setApplication("shop").setName("file" + i)));
        }
        assertCounted(() -> {
            ManagedChannel channel = Requests.connect(cluster.clientPort(0));
            var call = ConfigsGrpc.newBlockingV2Stub(channel).watch();
            call.write(request.build());
            for (int files = 0; files < request.getAddCount(); ) {
                files += call.read().getConfigsCount();
            }
            return channel::shutdownNow;
        });
    }
}
