package io.althing.compatibility.nacos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpServer;
import io.althing.testkit.FreePorts;
import io.althing.testkit.TestCluster;
import io.althing.testkit.migration.MigrateCtl;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A migration of services from Nacos. The first followers use version 1 of its API. The later ones
/// use version 3, because a proxy hides version 1 as Nacos 3 does. Instances are written as `PORT
/// STATE`.
@Tag("thorough")
@Timeout(900)
class NacosServicesMigrationTest {
    /// On a stalled machine, a copy may miss its short expiry time, and expire after the default of
    /// two minutes instead.
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final TestCluster cluster = TestCluster.inJvm(1).withProtocols("nacos");
    private String old;
    private String here;
    private String token = "";
    private MigrateCtl ctl;
    private volatile boolean isCut;

    @AfterEach
    void stop() {
        cluster.close();
        client.shutdownNow();
    }

    @Test
    void servicesMoveFromAnotherCluster() throws Exception {
        try (var source = TestCluster.inJvm(1).withProtocols("nacos").startAll()) {
            old = NacosSetup.addresses(source);
            migrate("");
        }
    }

    /// Nacos opens some ports on all interfaces, so run this in a network namespace.
    @Test
    void servicesMoveFromARealNacos(@TempDir Path folder) throws Exception {
        String home = System.getenv("NACOS_HOME");
        assumeTrue(home != null, "set NACOS_HOME to a release of Nacos 3");
        int port = FreePorts.take(1).getFirst();
        old = "127.0.0.1:" + port;
        String secret = (UUID.randomUUID() + "" + UUID.randomUUID()).replace("-", "");
        String jdk = System.getenv().getOrDefault("PEER_JAVA_HOME", System.getProperty("java.home"));
        try (var _ = ChildProgram.of(
                        jdk + "/bin/java",
                        "-XX:TieredStopAtLevel=1",
                        "-Duser.home=" + folder,
                        "-Dnacos.home=" + folder,
                        "-Dnacos.standalone=true",
                        "-Dnacos.deployment.type=server",
                        "-Dserver.address=127.0.0.1",
                        "-Dnacos.inetutils.ip-address=127.0.0.1",
                        "-Dnacos.server.main.port=" + port,
                        "-Dnacos.core.api.compatibility.admin.enabled=true",
                        "-Dnacos.core.api.compatibility.console.enabled=true",
                        "-Dnacos.core.auth.server.identity.key=test",
                        "-Dnacos.core.auth.server.identity.value=" + secret,
                        "-Dnacos.core.auth.plugin.nacos.token.secret.key=" + secret,
                        "-Ddb.pool.config.connectionTimeout=60000",
                        "-Dspring.config.additional-location=file:" + home + "/conf/",
                        "-Dlogging.config=" + home + "/conf/nacos-logback.xml",
                        "-jar",
                        home + "/target/nacos-server.jar")
                .in(folder)
                .logTo(folder.resolve("nacos.log"))
                .start()) {
            Polling.await("Nacos has an administrator", Duration.ofMinutes(5), () -> logsIn(secret));
            migrate(secret);
        }
    }

    private boolean logsIn(String password) {
        try {
            send(old, "POST", "/v3/auth/user/admin?password=" + password);
            token = JsonParser.parseString(ok(old, "POST", "/v3/auth/user/login?username=nacos&password=" + password))
                    .getAsJsonObject()
                    .get("accessToken")
                    .getAsString();
            return send(old, "DELETE", "/v1/ns/instance?serviceName=x&ip=10.0.0.1&port=1")
                            .statusCode()
                    == 200;
        } catch (RuntimeException | AssertionError _) {
            return false;
        }
    }

    private HttpResponse<String> send(String side, String method, String target) {
        var request = HttpRequest.newBuilder(URI.create("http://" + side + "/nacos" + target))
                .timeout(LIMIT)
                .method(method, HttpRequest.BodyPublishers.noBody());
        if (side.equals(old) && !token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        return client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join();
    }

    private String ok(String side, String method, String target) {
        HttpResponse<String> response = send(side, method, target);
        assertThat(response.statusCode()).as("%s: %s", target, response.body()).isEqualTo(200);
        return response.body();
    }

    /// Registers an instance of `web` that needs no heartbeats during the test, or a persistent
    /// instance of `db`. The health of the latter is ignored, because Nacos checks it.
    private void register(String side, String service, int port, String more) {
        String timeouts = "preserved.heart.beat.timeout%3D900000,preserved.ip.delete.timeout%3D900000";
        ok(
                side,
                "POST",
                "/v1/ns/instance?ip=127.0.0.1&serviceName=" + service + "&port=" + port + more
                        + (service.equals("db") ? "&ephemeral=false" : "&metadata=" + timeouts));
    }

    private List<JsonElement> instances(String side, String service) {
        var response = send(side, "GET", "/v3/admin/ns/instance/list?serviceName=" + service);
        return response.statusCode() == 404
                ? List.of()
                : JsonParser.parseString(response.body())
                        .getAsJsonObject()
                        .getAsJsonArray("data")
                        .asList();
    }

    private void await(String side, String service, String... expected) {
        Supplier<List<String>> found = () -> instances(side, service).stream()
                .map(JsonElement::getAsJsonObject)
                .map(each -> each.get("port")
                        + (!each.get("enabled").getAsBoolean()
                                ? " disabled"
                                : each.get("healthy").getAsBoolean() || service.equals("db") ? " up" : " unhealthy"))
                .sorted()
                .toList();
        if (!Polling.isTrueWithin(LIMIT, () -> found.get().equals(List.of(expected)))) {
            assertThat(found.get()).as(ctl.run(0, "status")).containsExactly(expected);
        }
    }

    private void awaitOnBothSides(String service, String... expected) {
        await(old, service, expected);
        await(here, service, expected);
    }

    private HttpServer proxy() throws IOException {
        var proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        proxy.createContext("/nacos", exchange -> {
            try (exchange) {
                String target = exchange.getRequestURI().toString().substring("/nacos".length());
                String form = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
                if (isCut || target.startsWith("/v1/")) {
                    exchange.sendResponseHeaders(isCut ? 503 : 410, -1);
                    return;
                }
                var response = send(old, exchange.getRequestMethod(), form.isEmpty() ? target : target + "?" + form);
                byte[] body = response.body().getBytes(StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(response.statusCode(), 0);
                exchange.getResponseBody().write(body);
            }
        });
        proxy.start();
        return proxy;
    }

    private void migrate(String password) throws Exception {
        here = NacosSetup.addresses(cluster.startAll());
        HttpServer proxy = proxy();
        try (var commands = new MigrateCtl(cluster, password)) {
            ctl = commands;
            String follow = "follow nacos-services --interval 50 --replace --namespaces " + MovingProgram.NAMESPACE;
            MigrateCtl.Running follower = copiesFollowTheirOriginals(follow + " --from " + old);
            String throughProxy =
                    follow + " --from 127.0.0.1:" + proxy.getAddress().getPort();
            follower = copiesExpireWithoutTheSource(follower, throughProxy);
            switchAndFinish(follower);
        } finally {
            proxy.stop(0);
        }
    }

    private MigrateCtl.Running copiesFollowTheirOriginals(String follow) throws Exception {
        register(old, "web", 1, "");
        register(here, "web", 2, "");
        register(old, "db", 3, "");
        register(here, "db", 4, "");
        await(old, "web", "1 up");
        await(old, "db", "3 up");
        assertThat(ctl.run(0, "check nacos-services --from " + old)).contains("to the cluster (2: ", "to Nacos (2: ");
        MigrateCtl.Running follower = ctl.start(follow).awaitOutput("phase: following");
        awaitOnBothSides("web", "1 up", "2 up");
        awaitOnBothSides("db", "3 up", "4 up");
        assertThat(instances(old, "db")).allMatch(each -> each.toString().contains("\"ephemeral\":false"));

        register(old, "web", 1, "&enabled=false");
        register(here, "web", 2, "&healthy=false");
        register(here, "db", 4, "&healthy=false");
        awaitOnBothSides("web", "1 disabled", "2 unhealthy");
        await(old, "db", "3 up", "4 disabled");
        register(old, "web", 1, "");
        register(here, "web", 2, "");
        awaitOnBothSides("web", "1 up", "2 up");

        ClientVersion.NACOS_3.run(MovingProgram.class, old + " " + here, () -> {});
        assertThat(ctl.run(0, "verify nacos-services")).contains("all 4 instances");
        return follower;
    }

    private MigrateCtl.Running copiesExpireWithoutTheSource(MigrateCtl.Running before, String follow) {
        MigrateCtl.Running brief = ctl.start(follow + " --keep 1");
        assertThat(before.awaitExit(1)).contains("has taken over");
        // A follower writes the cluster first, so both sides have the short time when the source shows it.
        Polling.await(
                "the copies are written again",
                LIMIT,
                () -> instances(old, "web").toString().contains("\"preserved.ip.delete.timeout\":\"1000\""));
        isCut = true;
        brief.awaitOutput("responds with 503");
        await(old, "web", "1 up");
        await(here, "web", "2 up");
        await(here, "db", "4 up");
        assertThat(ctl.run(0, "status")).contains("PROBLEM");
        brief.kill();
        isCut = false;
        MigrateCtl.Running next = ctl.start(follow);
        awaitOnBothSides("web", "1 up", "2 up");
        return next;
    }

    private void switchAndFinish(MigrateCtl.Running follower) {
        assertThat(ctl.run(1, "switch"))
                .contains("only in the source: web at 127.0.0.1:1")
                .doesNotContain("db at");
        ok(old, "DELETE", "/v1/ns/instance?serviceName=web&ip=127.0.0.1&port=1");
        awaitOnBothSides("web", "2 up");
        assertThat(ctl.run(0, "switch")).contains("now registered on both sides: 1");
        ctl.run(0, "finish");
        assertThat(follower.awaitExit(0)).contains("its copies are removed");
        await(old, "web");
        await(old, "db", "3 up");
        await(here, "db", "3 up", "4 up");
        // The persistent instance is now the one that Nacos' clients change.
        register(here, "db", 3, "&enabled=false");
        await(here, "db", "3 disabled", "4 up");
    }
}
