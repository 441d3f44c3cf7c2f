package io.althing.feature.registry.service.healthcheck.probe;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.feature.registry.state.model.Health;
import io.althing.platform.OutboundThreads;
import io.althing.platform.TargetNetworks;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Targets and responses with which a check passes on Consul.
class CheckTargetsTest {
    private static final OutboundThreads THREADS = new OutboundThreads();
    private static final CheckRunner RUNNER = new CheckRunner(TargetNetworks.parse("127.0.0.1"), 10, THREADS);

    /// `ann:s3cret/@` in base64.
    private static final String BASIC = "Basic YW5uOnMzY3JldC9A";

    private static HttpServer server;
    private static int port;
    private static String url;

    @BeforeAll
    static void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext("/", CheckTargetsTest::echo);
        server.createContext("/redirect/", exchange -> {
            String status = exchange.getRequestURI().getPath().substring("/redirect/".length());
            String location = exchange.getRequestURI().getQuery();
            exchange.getResponseHeaders().set("Location", location == null ? status : location);
            exchange.sendResponseHeaders(Integer.parseInt(status), -1);
            exchange.close();
        });
        server.createContext("/endless", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write('a');
            exchange.getResponseBody().flush();
        });
        server.start();
        port = server.getAddress().getPort();
        url = "http://127.0.0.1:" + port;
    }

    private static void echo(HttpExchange exchange) throws IOException {
        var headers = exchange.getRequestHeaders();
        String text = exchange.getRequestMethod() + " " + exchange.getRequestURI() + " length="
                + headers.getFirst("Content-Length") + " authorization=" + headers.getFirst("Authorization");
        exchange.getResponseHeaders().set("Content-Security-Policy", "a".repeat(20_000));
        exchange.sendResponseHeaders(200, 0);
        exchange.getResponseBody().write(text.getBytes(StandardCharsets.UTF_8));
        exchange.close();
    }

    @AfterAll
    static void stop() {
        THREADS.close();
        server.stop(0);
    }

    private static CheckResult run(CheckKind kind, String target, Map<String, String> options, Duration timeout)
            throws Exception {
        var result = new CompletableFuture<CheckResult>();
        RUNNER.run(
                "",
                new CheckDefinition(kind, target, new TreeMap<>(options), timeout, timeout, 1, 1, 1, Duration.ZERO, ""),
                result::complete);
        return result.get(60, TimeUnit.SECONDS);
    }

    private static CheckResult run(CheckKind kind, String target, Map<String, String> options) throws Exception {
        return run(kind, target, options, Duration.ofSeconds(30));
    }

    private static String output(Health expected, String target, Map<String, String> options) throws Exception {
        CheckResult result = run(CheckKind.HTTP, target, options);
        assertThat(result.health()).as(result.output()).isEqualTo(expected);
        return result.output();
    }

    private static String output(Health expected, String target) throws Exception {
        return output(expected, target, Map.of());
    }

    /// No machine resolves such a name without configuration, so the test ends at the look-up.
    @Test
    void aHostMayHaveAnUnderscore() throws Exception {
        try (var threads = new OutboundThreads()) {
            var nowhere = new CheckRunner(TargetNetworks.NONE, 1, threads);
            var result = new CompletableFuture<CheckResult>();
            Duration time = Duration.ofSeconds(30);
            nowhere.run(
                    "",
                    new CheckDefinition(
                            CheckKind.HTTP,
                            "http://my_app:9000/health",
                            new TreeMap<>(),
                            time,
                            time,
                            1,
                            1,
                            1,
                            time,
                            ""),
                    result::complete);
            assertThat(result.get(60, TimeUnit.SECONDS).output()).startsWith("Althing may not connect to my_app:");
        }
    }

    @Test
    void aTargetWithoutAHostIsThisMachine() throws Exception {
        for (String host : new String[] {"", "0.0.0.0", "[::]"}) {
            CheckResult result = run(CheckKind.TCP, host + ":" + port, Map.of());
            assertThat(result).isEqualTo(CheckResult.passing("TCP connect " + host + ":" + port + ": Success"));
        }
    }

    @Test
    void charactersThatAUrlMustNotHaveAreEncoded() throws Exception {
        assertThat(output(Health.PASSING, "HTTP://127.0.0.1:" + port + "/a b/%C3%A9é?x={1|2}#part"))
                .contains("GET /a%20b/%C3%A9%C3%A9?x=%7B1%7C2%7D ");
    }

    @Test
    void aPasswordInTheUrlIsSentAndNeverShown() throws Exception {
        String login = "http://ann:s3cret%2F@@127.0.0.1:";
        assertThat(output(Health.PASSING, login + port + "/redirect/302?/next"))
                .endsWith(BASIC)
                .doesNotContain("s3cret");
        assertThat(output(Health.PASSING, login + port, Map.of("header.authorization", "Bearer x")))
                .endsWith("Bearer x");
        for (String wrong :
                new String[] {login + "99999/", login + "port/", "http://ann:s3cret/x@host/", "ann:s3cret"}) {
            assertThat(output(Health.CRITICAL, wrong)).doesNotContain("s3cret");
        }
    }

    @Test
    void redirectsAreFollowed() throws Exception {
        var post = Map.of("method", "POST", "body", "hello");
        assertThat(output(Health.PASSING, url + "/redirect/301?" + url + "/a")).contains("Output: GET /a ");
        assertThat(output(Health.PASSING, url + "/redirect/303?../b", post)).contains("Output: GET /b length=null");
        assertThat(output(Health.PASSING, url + "/redirect/307?/c", post)).contains("Output: POST /c length=5");
        assertThat(output(Health.CRITICAL, url + "/redirect/302")).contains("stopped after 10 redirects");
        assertThat(output(Health.CRITICAL, url + "/redirect/302?/a", Map.of("disable-redirects", "true")))
                .contains("302");
    }

    @Test
    void redirectsLeadOnlyToAllowedNetworks() throws Exception {
        assertThat(output(Health.CRITICAL, url + "/redirect/302?http://169.254.169.254/latest"))
                .contains("may not connect to 169.254.169.254");
        assertThat(output(Health.CRITICAL, url + "/redirect/302?//127.0.0.2:" + port))
                .contains("may not connect to 127.0.0.2");
        assertThat(output(Health.CRITICAL, url + "/redirect/302?ftp://127.0.0.1:" + port))
                .contains("http or https");
    }

    @Test
    void credentialsDoNotFollowARedirectToAnotherHost() throws Exception {
        String away = "127.0.0.1:" + port + "/redirect/302?http://localhost:" + port;
        assertThat(output(Health.PASSING, "http://ann:s3cret@" + away)).endsWith("authorization=null");
        assertThat(output(Health.PASSING, "http://" + away, Map.of("header.Authorization", "Bearer x")))
                .endsWith("authorization=null");
    }

    /// Some servers refuse a POST without a length.
    @Test
    void anEmptyPostHasALength() throws Exception {
        assertThat(output(Health.PASSING, url, Map.of("method", "POST"))).contains("length=0");
    }

    @Test
    void theStatusDecidesAlsoIfTheBodyDoesNotEnd() throws Exception {
        assertThat(run(CheckKind.HTTP, url + "/endless", Map.of(), Duration.ofSeconds(8))
                        .health())
                .isEqualTo(Health.PASSING);
    }

    @Test
    void aCheckCanLimitItsOutput() throws Exception {
        assertThat(output(Health.PASSING, url, Map.of("output-bytes-max", "8"))).isEqualTo("HTTP GET");
    }

    @Test
    void readersSeeNoPartOfALogin() {
        Map.of(
                        "http://u:S3/CRET@h/", "http://***@h/",
                        "http://u:S3CRET#1@h/", "http://***@h/",
                        "http://TOKEN@h/", "http://***@h/",
                        "u:S3@CRET@h:80", "***@h:80",
                        "http://h:80/a", "http://h:80/a")
                .forEach((target, shown) -> assertThat(new CheckDefinition(
                                        CheckKind.HTTP,
                                        target,
                                        new TreeMap<>(),
                                        Duration.ZERO,
                                        Duration.ZERO,
                                        1,
                                        1,
                                        1,
                                        Duration.ZERO,
                                        "")
                                .targetWithoutPassword())
                        .isEqualTo(shown));
    }
}
