package io.althing.feature.registry.service.healthcheck.probe;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.feature.registry.state.model.Health;
import io.althing.platform.OutboundThreads;
import io.althing.platform.SelfSignedKeys;
import io.althing.platform.TargetNetworks;
import io.grpc.Server;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.KeyManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckRunnerTest {
    private final OutboundThreads threads = new OutboundThreads();
    private final CheckRunner runner =
            new CheckRunner(TargetNetworks.parse("127.0.0.0/8"), line -> List.of("sh", "-c", line), 10, threads);

    @AfterEach
    void close() {
        threads.close();
    }

    private static CheckDefinition definition(CheckKind kind, String target, Map<String, String> options) {
        return new CheckDefinition(
                kind,
                target,
                new TreeMap<>(options),
                Duration.ofSeconds(1),
                Duration.ofSeconds(30),
                1,
                1,
                1,
                Duration.ZERO,
                "");
    }

    private CheckResult run(CheckDefinition definition) throws Exception {
        var result = new CompletableFuture<CheckResult>();
        runner.run("", definition, result::complete);
        return result.get(60, TimeUnit.SECONDS);
    }

    private CheckResult run(CheckKind kind, String target) throws Exception {
        return run(definition(kind, target, Map.of()));
    }

    private static HttpServer httpServer() throws IOException {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            int status = Integer.parseInt(exchange.getRequestURI().getPath().substring(1));
            String text = exchange.getRequestMethod() + " "
                    + exchange.getRequestHeaders().getFirst("Host") + " "
                    + new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8) + "é".repeat(5000);
            byte[] body = text.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        return server;
    }

    @Test
    void httpStatusDecides() throws Exception {
        HttpServer server = httpServer();
        try {
            String url = "http://127.0.0.1:" + server.getAddress().getPort() + "/";
            assertThat(run(CheckKind.HTTP, url + "204").health()).isEqualTo(Health.PASSING);
            assertThat(run(CheckKind.HTTP, url + "429").health()).isEqualTo(Health.WARNING);
            assertThat(run(CheckKind.HTTP, url + "302").health()).isEqualTo(Health.CRITICAL);
            assertThat(run(definition(CheckKind.HTTP, url + "200", Map.of("method", "HEAD")))
                            .health())
                    .isEqualTo(Health.PASSING);
            CheckResult result = run(definition(
                    CheckKind.HTTP, url + "200", Map.of("method", "POST", "body", "hello", "header.Host", "web")));
            assertThat(result.health()).isEqualTo(Health.PASSING);
            assertThat(result.output()).startsWith("HTTP POST " + url + "200: 200 OK Output: POST web hello");
            assertThat(result.output().getBytes(StandardCharsets.UTF_8)).hasSizeBetween(4090, 4096);
            assertThat(run(definition(CheckKind.HTTP, url + "200", Map.of("header.A", "b\r\nX: y")))
                            .health())
                    .isEqualTo(Health.CRITICAL);
        } finally {
            server.stop(0);
        }
    }

    @Test
    void tcpAndUdpNeedAnOpenPort() throws Exception {
        int closedTcp;
        try (var open = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            closedTcp = open.getLocalPort();
            assertThat(run(CheckKind.TCP, "127.0.0.1:" + closedTcp).health()).isEqualTo(Health.PASSING);
        }
        CheckResult refused = run(CheckKind.TCP, "127.0.0.1:" + closedTcp);
        assertThat(refused.health()).isEqualTo(Health.CRITICAL);
        assertThat(refused.output()).contains("refused");

        int closedUdp;
        try (var open = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            closedUdp = open.getLocalPort();
            assertThat(run(CheckKind.UDP, "127.0.0.1:" + closedUdp).health()).isEqualTo(Health.PASSING);
        }
        assertThat(run(CheckKind.UDP, "127.0.0.1:" + closedUdp).health()).isEqualTo(Health.CRITICAL);
    }

    @Test
    void grpcServicesReportTheirHealth() throws Exception {
        var health = new HealthStatusManager();
        health.setStatus("db", ServingStatus.NOT_SERVING);
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(health.getHealthService())
                .build()
                .start();
        try {
            String target = "127.0.0.1:" + server.getPort();
            assertThat(run(CheckKind.GRPC, target))
                    .isEqualTo(CheckResult.passing("gRPC check " + target + ": SERVING"));
            assertThat(run(CheckKind.GRPC, target + "/db").output()).endsWith("/db: NOT_SERVING");
            assertThat(run(CheckKind.GRPC, target + "/other").output()).contains("/other: status 5 ");
            assertThat(run(CheckKind.H2PING, target).health()).isEqualTo(Health.PASSING);
        } finally {
            server.shutdownNow();
        }
    }

    /// A key with a certificate that the JVM does not trust.
    private static KeyManagerFactory selfSigned(Path directory) throws Exception {
        Path file = directory.resolve("keys.p12");

        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(SelfSignedKeys.create(file, "dns:localhost"), SelfSignedKeys.PASSWORD.toCharArray());
        return keys;
    }

    @Test
    void certificatesAreVerifiedUnlessTheCheckSaysOtherwise(@TempDir Path directory) throws Exception {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .sslContext(
                        GrpcSslContexts.configure(SslContextBuilder.forServer(selfSigned(directory)), SslProvider.JDK)
                                .build())
                .addService(new HealthStatusManager().getHealthService())
                .build()
                .start();
        try {
            String target = "localhost:" + server.getPort();
            for (CheckKind kind : new CheckKind[] {CheckKind.TCP, CheckKind.GRPC, CheckKind.H2PING}) {
                CheckResult refused = run(definition(kind, target, Map.of("tls", "true")));
                assertThat(refused.health()).isEqualTo(Health.CRITICAL);
                assertThat(refused.output()).contains("certification path");
                assertThat(run(definition(kind, target, Map.of("tls", "true", "tls-skip-verify", "true"))))
                        .extracting(CheckResult::health)
                        .isEqualTo(Health.PASSING);
            }
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void onlyAllowedNetworksAreReached() throws Exception {
        for (String target : new String[] {"http://10.0.0.1/", "http://169.254.169.254/latest", "http://[::1]:80/"}) {
            CheckResult result = run(CheckKind.HTTP, target);
            assertThat(result.health()).isEqualTo(Health.CRITICAL);
            assertThat(result.output()).startsWith("Althing may not connect to ");
        }
        var all = TargetNetworks.parse("0.0.0.0/0");
        assertThat(all.resolve("10.0.0.1")).isEqualTo(InetAddress.ofLiteral("10.0.0.1"));
        for (String local : new String[] {"169.254.169.254", "127.0.0.1", "0.0.0.0", "::ffff:127.0.0.1"}) {
            assertThat(catchMessage(() -> all.resolve(local))).contains("may not connect");
        }
        assertThat(catchMessage(() -> TargetNetworks.parse("10.0.0.0/33"))).contains("10.0.0.0/33");
        assertThat(catchMessage(() -> TargetNetworks.parse("fd00::/8").resolve("fd00:ec2::254")))
                .contains("may not connect");
        // Does not even look the name up.
        assertThat(catchMessage(() -> TargetNetworks.NONE.resolve("x.invalid"))).contains("may not connect");
        assertThat(run(CheckKind.TCP, "//127.0.0.1/a://b").output()).contains("no port");
    }

    private interface Action {
        void run() throws Exception;
    }

    private static String catchMessage(Action action) {
        try {
            action.run();
            return "";
        } catch (Exception e) {
            return e.getMessage();
        }
    }

    @Test
    void scriptsDecideWithTheirExitCode() throws Exception {
        assertThat(run(CheckKind.SCRIPT, "echo fine")).isEqualTo(CheckResult.passing("fine\n"));
        assertThat(run(CheckKind.SCRIPT, "exit 1").health()).isEqualTo(Health.WARNING);
        CheckResult loud = run(CheckKind.SCRIPT, "head -c 1000000 /dev/zero | tr '\\0' a; exit 2");
        assertThat(loud.health()).isEqualTo(Health.CRITICAL);
        assertThat(loud.output()).hasSize(4096);
        var member = new CheckRunner(TargetNetworks.NONE, 1, threads);
        var result = new CompletableFuture<CheckResult>();
        member.run("", definition(CheckKind.SCRIPT, "true", Map.of()), result::complete);
        assertThat(result.get(10, TimeUnit.SECONDS).output()).startsWith("only an agent");
    }

    @Test
    void aTargetThatDoesNotRespondIsCriticalAfterTheTimeout() throws Exception {
        try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var check = new CheckDefinition(
                    CheckKind.HTTP,
                    "http://127.0.0.1:" + silent.getLocalPort(),
                    new TreeMap<>(),
                    Duration.ofSeconds(1),
                    Duration.ofMillis(50),
                    1,
                    1,
                    1,
                    Duration.ZERO,
                    "");
            assertThat(run(check)).isEqualTo(CheckResult.critical("no response within 50 ms"));
        }
    }

    /// A target that never responds would take the place of other checks for years.
    @Test
    void timeoutsAreLimited() {
        var check = new CheckDefinition(
                CheckKind.TCP,
                "127.0.0.1:1",
                new TreeMap<>(),
                Duration.ofSeconds(1),
                Duration.ofDays(36_500),
                1,
                1,
                1,
                Duration.ZERO,
                "");
        assertThat(CheckRunner.timeout(check)).isEqualTo(Duration.ofMinutes(1));
        assertThat(CheckRunner.timeout(definition(CheckKind.TCP, "127.0.0.1:1", Map.of())))
                .isEqualTo(Duration.ofSeconds(30));
    }

    @Test
    void moreRunsThanTheLimitWait() throws Exception {
        var running = new AtomicInteger();
        var most = new AtomicInteger();
        var ended = new CountDownLatch(50);
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(command -> Thread.startVirtualThread(command));
        server.createContext("/", exchange -> {
            most.accumulateAndGet(running.incrementAndGet(), Math::max);
            LockSupport.parkNanos(1_000_000);
            running.decrementAndGet();
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        server.start();
        try {
            var check = definition(
                    CheckKind.HTTP, "http://127.0.0.1:" + server.getAddress().getPort(), Map.of());
            for (int i = 0; i < 50; i++) {
                runner.run("", check, _ -> ended.countDown());
            }
            assertThat(ended.await(60, TimeUnit.SECONDS)).isTrue();
            assertThat(most.get()).isBetween(1, 10);
        } finally {
            server.stop(0);
        }
    }

    /// A process that is being started shares all sockets of this one, so their ports are not free.
    @Test
    void closeWaitsForAScriptThatIsBeingStarted() throws Exception {
        var starting = new CompletableFuture<Thread>();
        var scripts = new CheckRunner(
                TargetNetworks.parse("127.0.0.0/8"),
                _ -> {
                    starting.complete(Thread.currentThread());
                    while (!Thread.currentThread().isInterrupted()) {
                        LockSupport.park();
                    }
                    return List.of("true");
                },
                1,
                threads);
        scripts.run("", definition(CheckKind.SCRIPT, "any", Map.of()), _ -> {});
        Thread run = starting.get(60, TimeUnit.SECONDS);

        threads.close();

        assertThat(run.getStackTrace()).noneMatch(frame -> frame.getMethodName().equals("result"));
    }
}
