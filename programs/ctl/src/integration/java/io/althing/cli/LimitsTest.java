package io.althing.cli;

import static io.althing.client.limits.LimitKind.BYTES_PER_SECOND;
import static io.althing.client.limits.LimitKind.CONNECTIONS;
import static io.althing.client.limits.LimitKind.REQUESTS_PER_SECOND;
import static io.althing.client.limits.LimitKind.STORED_BYTES;
import static io.althing.client.limits.LimitKind.WATCHES;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.Waiting;
import io.althing.client.admin.Permission;
import io.althing.client.error.QuotaExceededException;
import io.althing.client.kv.Keys;
import io.althing.client.limits.LimitKind;
import io.althing.client.limits.Limits;
import io.althing.client.limits.UserUsage.Use;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.TopicSettings;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;

/// Limits of users, as the SDK, `ctl`, etcd's and ZooKeeper's clients and clients of HTTP meet them. Each
/// test has a user of its own. A byte a second puts a user into a debt that outlasts the test.
@Timeout(120)
@Tag("extended")
class LimitsTest {
    private static final String PASSWORD = "secret";
    private static final String KILOBYTE = "x".repeat(1_000);

    private static TestCluster cluster;
    private static Althing root;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private String user;

    @BeforeAll
    static void start() {
        cluster = TestCluster.inJvm(2, "--bcrypt-cost=4")
                .withProtocols("zookeeper", "consul")
                .startAll();
        try (Althing anonymous = cluster.connect()) {
            anonymous.access().addUser("root", PASSWORD).await();
            anonymous.access().grantRole("root", "root").await();
            anonymous.access().addRole("all").await();
            anonymous
                    .access()
                    .grant("all", new Permission(Permission.Kind.READWRITE, Keys.prefix("")))
                    .await();
            anonymous.access().enable().await();
        }
        root = connect("root", 0);
    }

    @AfterAll
    static void stop() {
        root.close();
        cluster.close();
    }

    @BeforeEach
    void addUser(TestInfo test) {
        user = test.getTestMethod().orElseThrow().getName();
        root.access().addUser(user, PASSWORD).await();
        root.access().grantRole(user, "all").await();
    }

    @AfterEach
    void deleteUser() {
        http.shutdownNow();
        root.access().deleteUser(user).await();
    }

    private static Althing connect(String name, int member) {
        return Althing.connect(
                List.of(cluster.endpoint(member).toString()),
                AlthingOptions.defaults().login(name, PASSWORD));
    }

    private void limit(LimitKind kind, long value) {
        root.limits().setForUser(user, Map.of(kind, value)).await();
    }

    /// At the first member.
    private Use use(LimitKind kind) {
        return root.maintenance().activity().await().users().stream()
                .filter(each -> each.user().equals(user))
                .map(each -> each.limits().get(kind))
                .findFirst()
                .orElse(new Use(0, 0, 0, 0));
    }

    private CompletableFuture<HttpResponse<String>> send(String method, String url, String token, String body) {
        var request = HttpRequest.newBuilder(URI.create(url))
                .header(url.contains("/v3/") ? "Authorization" : "X-Consul-Token", token)
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private CompletableFuture<HttpResponse<String>> consul(String method, String path, String body) {
        return send(
                method, "http://127.0.0.1:" + cluster.protocolPort(0, "consul") + path, user + ":" + PASSWORD, body);
    }

    private Client etcd() {
        return Client.builder()
                .endpoints(cluster.endpoint(0))
                .user(bytes(user))
                .password(bytes(PASSWORD))
                .retryMaxAttempts(0)
                .build();
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }

    private ZooKeeper zooKeeper(int timeoutMillis, List<KeeperState> states) throws IOException {
        var client = new ZooKeeper(
                "127.0.0.1:" + cluster.protocolPort(0, "zookeeper"),
                timeoutMillis,
                event -> states.add(event.getState()));
        client.addAuthInfo("digest", (user + ":" + PASSWORD).getBytes(UTF_8));
        return client;
    }

    private static Duration timeOf(Runnable task) {
        long began = System.nanoTime();
        task.run();
        return Duration.ofNanos(System.nanoTime() - began);
    }

    @Test
    void aBurstOfTheSdkIsSlowedWithoutErrors() {
        limit(REQUESTS_PER_SECOND, 20);
        try (Althing althing = connect(user, 0)) {
            Duration took = timeOf(() -> IntStream.range(0, 50)
                    .mapToObj(i -> althing.kv().put("burst/" + i, ""))
                    .toList()
                    .forEach(each -> each.await()));

            assertThat(took).isGreaterThan(Duration.ofMillis(1_400));
        }
    }

    @Test
    void etcdsClientIsRefusedAfterALargeReadButKeepsItsLease() throws Exception {
        root.kv().put("large", KILOBYTE).await();
        try (Client etcd = etcd();
                Althing althing = connect(user, 0)) {
            long lease = etcd.getLeaseClient().grant(60).get().getID();
            limit(BYTES_PER_SECOND, 1);
            assertThat(etcd.getKVClient().get(bytes("large")).get().getKvs()).hasSize(1);

            assertThatThrownBy(() -> etcd.getKVClient().get(bytes("large")).get())
                    .hasStackTraceContaining("has reached its limit bytes-per-second of 1 at this member");
            assertThat(etcd.getLeaseClient().keepAliveOnce(lease).get().getTTL())
                    .isEqualTo(60);
            etcd.getLeaseClient().revoke(lease).get();
            assertThat(use(BYTES_PER_SECOND).refused()).isPositive();

            limit(BYTES_PER_SECOND, Limits.REMOVED);
            althing.kv().put("large", "").await();
        }
    }

    @Test
    void eventsAboveTheRateArriveLateAndCompletely() {
        limit(BYTES_PER_SECOND, 200_000);
        limit(WATCHES, 1);
        try (Client etcd = etcd()) {
            var received = new AtomicInteger();
            var errors = new CopyOnWriteArrayList<Throwable>();
            var watcher = etcd.getWatchClient()
                    .watch(
                            bytes("events"),
                            response -> received.addAndGet(response.getEvents().size()),
                            errors::add);
            Waiting.until(() -> use(WATCHES).used() == 1);

            Duration took = timeOf(() -> {
                root.kv().put("events", KILOBYTE.repeat(400)).await();
                Waiting.until(() -> received.get() == 1);
                root.kv().put("events", "").await();
                Waiting.until(() -> received.get() == 2);
            });

            assertThat(took).isGreaterThan(Duration.ofMillis(900));
            assertThat(errors).isEmpty();
            etcd.getWatchClient().watch(bytes("second"), _ -> {}, errors::add);
            Waiting.until(() -> !errors.isEmpty());
            assertThat(use(WATCHES).refused()).isPositive();
            watcher.close();
            Waiting.until(() -> use(WATCHES).used() == 0);
        }
    }

    @Test
    void connectionsOfGrpcAndOfTheGatewayCountTogether() throws Exception {
        limit(CONNECTIONS, 1);
        String v3 = cluster.endpoint(0) + "/v3/";
        String login = "{\"name\": \"%s\", \"password\": \"%s\"}".formatted(user, PASSWORD);
        String token = send("POST", v3 + "auth/authenticate", "", login)
                .get()
                .body()
                .replaceFirst(".*\"token\":\"([^\"]+).*", "$1");
        String range = "{\"key\": \"YQ==\"}";
        try (Althing first = connect(user, 0);
                Althing elsewhere = connect(user, 1)) {
            first.kv().get("a").await();
            elsewhere.kv().get("a").await();

            var refused = send("POST", v3 + "kv/range", token, range).get();
            assertThat(refused.statusCode()).isEqualTo(429);
            assertThat(refused.body()).contains("limit connections of 1");
        }
        Waiting.until(() -> use(CONNECTIONS).used() == 0);
        assertThat(send("POST", v3 + "kv/range", token, range).get().statusCode())
                .isEqualTo(200);
        assertThat(use(CONNECTIONS).used()).isEqualTo(1);
        http.shutdownNow();
        Waiting.until(() -> use(CONNECTIONS).used() == 0);
    }

    @Test
    void storedBytesOfAllProtocolsCountTogether() throws Exception {
        limit(STORED_BYTES, 1_800);
        ZooKeeper zooKeeper = zooKeeper(30_000, new CopyOnWriteArrayList<>());
        try (Althing althing = connect(user, 1)) {
            root.messagingAdmin().create(TopicSettings.of("stored")).await();
            althing.kv().put("stored", KILOBYTE).await();

            assertThatThrownBy(() -> althing.kv().put("more", KILOBYTE).await())
                    .isInstanceOf(QuotaExceededException.class)
                    .hasMessageContaining("limit stored-bytes");
            assertThatThrownBy(() -> althing.topic("stored")
                            .publish(NewMessage.of(KILOBYTE))
                            .await())
                    .isInstanceOf(QuotaExceededException.class);
            assertThat(consul("PUT", "/v1/kv/more", KILOBYTE).get().body()).contains("limit stored-bytes");
            assertThatThrownBy(() -> zooKeeper.create(
                            "/more", new byte[1_000], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT))
                    .isInstanceOf(KeeperException.QuotaExceededException.class);

            althing.kv().delete("stored").await();
            assertThat(consul("PUT", "/v1/kv/more", KILOBYTE).get().body()).startsWith("true");
        } finally {
            zooKeeper.close();
        }
    }

    @Test
    void consulRefusesBlockingQueriesAndRequestsButNoRenewal() throws Exception {
        String session = consul("PUT", "/v1/session/create", "{\"TTL\": \"60s\", \"NodeChecks\": []}")
                .get()
                .body()
                .replaceFirst("(?s).*\"ID\": ?\"([^\"]+).*", "$1");
        consul("PUT", "/v1/kv/watched", "1").get();
        String query = "/v1/kv/watched?index="
                + consul("GET", "/v1/kv/watched", "")
                        .get()
                        .headers()
                        .firstValue("X-Consul-Index")
                        .orElseThrow();
        limit(WATCHES, 1);
        var waiting = consul("GET", query, "");
        Waiting.until(() -> use(WATCHES).used() == 1);

        var refused = consul("GET", query, "").get();
        assertThat(refused.statusCode()).isEqualTo(429);
        assertThat(refused.body()).contains("limit watches of 1");
        consul("PUT", "/v1/kv/watched", "2").get();
        assertThat(waiting.get().statusCode()).isEqualTo(200);
        Waiting.until(() -> use(WATCHES).used() == 0);

        limit(BYTES_PER_SECOND, 1);
        assertThat(timeOf(() -> consul("PUT", "/v1/kv/watched", KILOBYTE).join()))
                .isGreaterThan(Duration.ofMillis(900));
        refused = consul("GET", "/v1/kv/watched", "").get();
        assertThat(refused.statusCode()).isEqualTo(429);
        assertThat(refused.body()).contains("limit bytes-per-second of 1");
        assertThat(consul("PUT", "/v1/session/renew/" + session, "").get().statusCode())
                .isEqualTo(200);
        String release = "/v1/kv/watched?release=" + session;
        assertThat(consul("PUT", release, KILOBYTE.repeat(5)).get().statusCode())
                .isEqualTo(429);
        assertThat(consul("PUT", release, "").get().statusCode()).isEqualTo(200);
        assertThat(consul("PUT", "/v1/session/destroy/" + session, "").get().statusCode())
                .isEqualTo(200);
    }

    @Test
    void zooKeepersRequestsWaitLongerThanTheSessionTimeoutAndTheSessionSurvives() throws Exception {
        var states = new CopyOnWriteArrayList<KeeperState>();
        ZooKeeper zooKeeper = zooKeeper(10_000, states);
        try {
            zooKeeper.create("/slow", new byte[100_000], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            limit(BYTES_PER_SECOND, 100);
            zooKeeper.getData("/slow", false, null);
            // More than the member reads ahead, so that it does not see the client's pings.
            var done = new CountDownLatch(3_000);
            for (long left = done.getCount(); left > 0; left--) {
                zooKeeper.exists(
                        "/slow",
                        false,
                        (_, _, _, stat) -> {
                            if (stat != null) {
                                done.countDown();
                            }
                        },
                        null);
            }

            assertThat(done.await(12, TimeUnit.SECONDS)).isFalse();
            assertThat(done.getCount()).isEqualTo(3_000);
            limit(BYTES_PER_SECOND, Limits.REMOVED);
            assertThat(done.await(60, TimeUnit.SECONDS)).isTrue();
            assertThat(states).containsExactly(KeeperState.SyncConnected);
        } finally {
            zooKeeper.close();
        }
    }

    @Test
    void zooKeepersWatchesAndConnectionsAreCounted() throws Exception {
        limit(WATCHES, 1);
        limit(CONNECTIONS, 1);
        ZooKeeper first = zooKeeper(30_000, new CopyOnWriteArrayList<>());
        ZooKeeper second = zooKeeper(30_000, new CopyOnWriteArrayList<>());
        try {
            first.exists("/one", true);
            assertThatThrownBy(() -> first.exists("/two", true))
                    .isInstanceOf(KeeperException.QuotaExceededException.class);
            assertThatThrownBy(() -> second.exists("/one", false))
                    .isInstanceOf(KeeperException.ConnectionLossException.class);

            first.create("/one", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            first.exists("/two", true);
        } finally {
            second.close();
            first.close();
        }
        Waiting.until(() -> use(WATCHES).used() + use(CONNECTIONS).used() == 0);
    }

    @Test
    void ctlSetsShowsAndRemovesLimitsAndShowsWhoIsSlowed() {
        CliRunner ctl = CliRunner.of(cluster).with("ALTHING_PASSWORD", PASSWORD).as("root");
        root.access().addRole("small").await();
        root.access().grantRole(user, "small").await();

        assertThat(ctl.run("limit", "set", "role", "small", "--stored-bytes", "1KiB", "--watches", "5")
                        .out())
                .isEqualTo("role small: stored-bytes 1.0 kB, watches 5\n");
        ctl.run("limit", "set", "user", user, "--watches", "unlimited", "--connections", "7");
        assertThat(ctl.run("limit", "show").lines())
                .anyMatch(line -> line.matches("role +small +- +- +1.0 kB +- +5"))
                .anyMatch(line -> line.matches("user +" + user + " +- +- +1.0 kB \\* +7 +unlimited"));
        try (Althing first = connect(user, 0);
                Althing second = connect(user, 1)) {
            first.kv().put("c", "x".repeat(499)).await();
            assertThatThrownBy(() -> second.kv().put("d", KILOBYTE).await()).isInstanceOf(QuotaExceededException.class);

            assertThat(ctl.run("limit", "usage").lines())
                    .anyMatch(line ->
                            line.matches(user + " +\\d+ +.*B +596 B +2 +0 +stored-bytes 1.0 kB: 0 delayed, 1 refused"));
        }
        assertThat(ctl.run("limit", "remove", "user", user, "--watches").code()).isZero();
        assertThat(ctl.run("limit", "show", "-o", "json").out())
                .contains("\"own\":{\"connections\":7},"
                        + "\"inForce\":{\"connections\":7,\"stored-bytes\":1024,\"watches\":5}");
        assertThat(ctl.run("audit").out()).contains("role.limit").contains("stored-bytes 1024, watches 5");
        assertThat(ctl.run("limit", "set", "user", "root", "--watches", "1").err())
                .contains("root has no limits");
        assertThat(ctl.run("limit", "set", "user", "unknown", "--watches", "1").err())
                .contains("there is no user unknown");
        assertThat(ctl.run("limit", "set", "user", user, "--watches", "1MB").code())
                .isEqualTo(2);
        assertThat(ctl.as(user).run("limit", "remove", "user", user).err()).contains("permission denied");
    }

    /// That is how `etcdctl lock` unlocks.
    @Test
    void aKeyIsDeletedWhileTheUsersOtherRequestsAreRefused() throws Exception {
        root.kv().put("held", "x".repeat(10_000)).await();
        String url = cluster.endpoint(0).resolve("/v3/").toString();
        String login = "{\"name\": \"" + user + "\", \"password\": \"" + PASSWORD + "\"}";
        String token = send("POST", url + "auth/authenticate", "", login)
                .get()
                .body()
                .replaceAll("(?s).*\"token\":\"([^\"]*).*", "$1");
        String key = "{\"key\": \"aGVsZA==\"}";
        limit(BYTES_PER_SECOND, 1_000);
        assertThat(send("POST", url + "kv/range", token, key).get().statusCode())
                .isEqualTo(200);
        assertThat(send("POST", url + "kv/range", token, key).get().statusCode())
                .isEqualTo(429);

        var deletion = send("POST", url + "kv/deleterange", token, key);

        Polling.await(
                "the deletion is executed or refused",
                Duration.ofSeconds(30),
                () -> deletion.isDone() || root.kv().get("held").await().isEmpty());
        assertThat(root.kv().get("held").await()).isEmpty();
    }
}
