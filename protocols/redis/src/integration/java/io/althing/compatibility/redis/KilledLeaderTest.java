package io.althing.compatibility.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.TestCluster;
import io.althing.testkit.redis.RespClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Real clients, unchanged, find the cluster through its Sentinels and take their locks. Then the
/// leader is killed. Each lock must still be held, and must pass to the next client when its holder
/// releases it.
@Timeout(300)
@Tag("thorough")
class KilledLeaderTest {
    static final Duration LIMIT = Duration.ofSeconds(90);

    private static final List<AutoCloseable> RESOURCES = new ArrayList<>();
    private static final Map<String, CompletableFuture<Callable<?>>> CONTINUATIONS = new LinkedHashMap<>();

    /// What a client does before the leader is killed.
    interface Beginning {
        /// Returns what it does afterwards.
        Callable<?> run() throws Exception;
    }

    @BeforeAll
    static void takeLocksAndKillTheLeader(@TempDir Path folder) throws Exception {
        var members = closedLater(TestCluster.ofProcesses(Files.createDirectories(folder.resolve("members")), 3)
                .withProtocols("redis"));
        List<Integer> ports = IntStream.range(0, 3)
                .mapToObj(i -> members.protocolPort(i, "redis"))
                .toList();
        List<String> addresses = ports.stream().map(port -> "127.0.0.1:" + port).toList();
        String advertised = IntStream.range(0, 3)
                .mapToObj(i -> "m" + i + "=" + addresses.get(i))
                .collect(Collectors.joining(","));
        members.withFlags("--redis-advertised-addresses=" + advertised).startAll();
        for (int port : ports) {
            try (var client = new RespClient(port)) {
                assertThat(client.run("EXISTS ready")).isEqualTo(":0");
            }
        }
        var programs = new ClientPrograms(folder, addresses);
        begin("redsync", programs::redsync);
        begin("redis-py", programs::python);
        begin("redlock", programs::redlock);
        begin("Jedis", () -> JavaClients.jedis(addresses));
        begin("Spring", () -> JavaClients.spring(addresses));
        begin("Redisson", () -> new RedissonObjects(addresses).begin());
        members.kill(members.leader());
    }

    private static void begin(String client, Beginning beginning) {
        try {
            CONTINUATIONS.put(client, CompletableFuture.completedFuture(beginning.run()));
        } catch (Exception | AssertionError e) {
            // This fails or skips only the test of that client.
            CONTINUATIONS.put(client, CompletableFuture.failedFuture(e));
        }
    }

    static <T extends AutoCloseable> T closedLater(T resource) {
        RESOURCES.add(resource);
        return resource;
    }

    /// Repeats a call that fails while its client looks for the new leader.
    static <T> T patiently(Callable<T> call) throws Exception {
        for (long startNanos = System.nanoTime(); ; LockSupport.parkNanos(50_000_000)) {
            try {
                return call.call();
            } catch (RuntimeException e) {
                if (System.nanoTime() - startNanos > LIMIT.toNanos()) {
                    throw e;
                }
            }
        }
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable each : RESOURCES.reversed()) {
            each.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Jedis", "Spring", "Redisson", "redis-py", "redlock", "redsync"})
    void locksAndCountersSurvive(String client) throws Throwable {
        var continuation = CONTINUATIONS.get(client);
        if (continuation.isCompletedExceptionally()) {
            throw continuation.exceptionNow();
        }
        continuation.join().call();
    }
}
