package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.api.v1.HeldLock;
import io.althing.api.v1.HeldLocksGrpc;
import io.althing.api.v1.ListHeldLocksRequest;
import io.althing.api.v1.ReleaseHeldLockRequest;
import io.althing.client.Althing;
import io.althing.client.Waiting;
import io.althing.client.error.AccessDeniedException;
import io.althing.client.error.NotHeldException;
import io.althing.feature.redis.state.RedisModule;
import io.althing.feature.redis.state.RedisOperation;
import io.althing.feature.zookeeper.state.ZooKeeperRequest;
import io.althing.platform.grpc.ModuleRequests;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.testkit.TestCluster;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.PutOption;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.config.Config;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.params.SetParams;

/// The one list of the locks of all protocols, and their release by force. The user `app` of the team
/// `shop` takes the locks. `sam` administers that team and `rita` may read it, while `bea`
/// administers another team.
@Timeout(120)
@Tag("extended")
class AllLocksTest {
    private static TestCluster cluster;
    private static Althing root;
    private static HttpClient http;

    @BeforeAll
    static void startWithTwoTeams() {
        cluster = TestCluster.inJvm(1, "--bcrypt-cost=4", "--kubernetes-controllers=none")
                .withProtocols("zookeeper", "consul", "redis", "terraform", "kubernetes")
                .startAll();
        Waiting.until(() -> cluster.member(0).store().membership().featureLevel() >= FeatureLevel.THIRD);
        FieldTrace.enableAuthentication(cluster);
        root = FieldTrace.connect(cluster, "root");
        http = HttpClient.newHttpClient();
        List.of("shop", "bank").forEach(team -> ctl("root", "team add " + team));
        Map.of("app", "shop:writer", "sam", "shop:admin", "rita", "shop:reader", "bea", "bank:admin")
                .forEach((user, role) -> {
                    root.access().addUser(user, FieldTrace.PASSWORD).await();
                    root.access().grantRole(user, role).await();
                });
    }

    @AfterAll
    static void stop() {
        http.close();
        root.close();
        cluster.close();
    }

    private static CliRunner.Ran run(String user, String command) {
        return CliRunner.of(cluster)
                .with("ALTHING_PASSWORD", FieldTrace.PASSWORD)
                .as(user)
                .run(command.split(" "));
    }

    private static String ctl(String user, String command) {
        var ran = run(user, command);
        assertThat(ran.code()).as("%s: %s", command, ran.err()).isZero();
        return ran.out();
    }

    private static String send(String method, String url, String body) throws Exception {
        String login = "app:" + FieldTrace.PASSWORD;
        var request = HttpRequest.newBuilder(URI.create(url))
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(utf8(login)))
                .header("X-Consul-Token", login)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
    }

    private static String consul(String path, String body) throws Exception {
        return send("PUT", "http://127.0.0.1:" + cluster.protocolPort(0, "consul") + "/v1/" + path, body);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /// Reads the list of one kind in pages of one lock.
    private static List<HeldLock> listed(String kind, String prefix) {
        var request = ListHeldLocksRequest.newBuilder()
                .addKinds(kind)
                .setPrefix(prefix)
                .setLimit(1);
        List<HeldLock> all = new ArrayList<>();
        do {
            var page = root.call(HeldLocksGrpc.getListMethod(), request.build()).await();
            all.addAll(page.getLocksList());
            request.setPage(page.getNextPage());
        } while (!request.getPage().isEmpty());
        return all;
    }

    private static Stream<String> summaries(String kind, String prefix) {
        return listed(kind, prefix).stream()
                .map(each -> each.getName().toStringUtf8() + ": " + each.getRecipe() + " " + each.getHoldersTotal()
                        + "+" + each.getWaitingTotal());
    }

    private static void release(String user, HeldLock lock) {
        var request = ReleaseHeldLockRequest.newBuilder()
                .setKind(lock.getKind())
                .setName(lock.getName())
                .setHolder(lock.getHolders(0).getId());
        try (var althing = FieldTrace.connect(cluster, user)) {
            althing.call(HeldLocksGrpc.getReleaseMethod(), request.build()).await();
        }
    }

    /// Checks who sees a held lock, and who may release it.
    ///
    /// @param takeOver returns when another client has the released lock
    private static void checkRelease(String kind, String name, Callable<?> takeOver) throws Exception {
        HeldLock seen = listed(kind, name).getFirst();
        assertThat(seen.getHolders(0).getClient().getUser()).isEqualTo("app");
        assertThat(ctl("rita", "lock list")).containsPattern(name + " +" + kind + " +1 .*as app");
        assertThat(ctl("rita", "lock show " + name)).containsPattern("holder .*as app");
        assertThat(ctl("rita", "lock list -o json")).contains("\"kind\":\"" + kind + "\"", name);
        assertThat(ctl("bea", "lock list") + ctl("bea", "lock list -o json")).isEmpty();
        assertThat(ctl("bea", "lock show " + name + " --kind " + kind)).contains("is not held");
        for (String user : List.of("rita", "bea")) {
            assertThatThrownBy(() -> release(user, seen)).isInstanceOf(AccessDeniedException.class);
        }

        ctl("sam", "lock release " + name + " --force --yes");
        takeOver.call();
        assertThatThrownBy(() -> release("sam", seen)).isInstanceOf(NotHeldException.class);
        assertThat(listed(kind, name).getFirst().getHoldersList())
                .singleElement()
                .matches(next -> !next.getId().equals(seen.getHolders(0).getId()));
        assertThat(ctl("rita", "changes --kind cluster --by sam -o json --name " + name)
                        .lines())
                .as("the team's audit records")
                .singleElement()
                .asString()
                .contains("lock.force-release");
    }

    /// Sends an operation whose hold has ended after the member has looked at it.
    private static void assertRefused(Command late) {
        assertThat(ModuleRequests.send(cluster.member(0), late.onBehalfOf(Caller.of("root"))))
                .failsWithin(Duration.ofMinutes(1))
                .withThrowableThat()
                .withMessageContaining("holder");
    }

    @Test
    void aNativeLockIsReleasedThroughTheCommonCall() {
        try (var app = FieldTrace.connect(cluster, "app")) {
            var first = app.locks().lock("shop/native").acquire().await();
            var next = app.locks().lock("shop/native").acquire();
            Waiting.until(() -> summaries("lock", "shop/").toList().equals(List.of("shop/native: lock 1+1")));
            HeldLock seen = listed("lock", "shop/").getFirst();
            assertThatThrownBy(() -> release("bea", seen)).isInstanceOf(AccessDeniedException.class);
            release("sam", seen);
            assertThat(next.await().token()).isGreaterThan(first.token());
            assertThatThrownBy(() -> release("sam", seen)).isInstanceOf(NotHeldException.class);
        }
    }

    @Test
    void etcdsLocksAndRecipes() throws Exception {
        Function<String, ByteSequence> bytes = text -> ByteSequence.from(utf8(text));
        try (var etcd = Client.builder()
                .endpoints(cluster.url(0))
                .user(bytes.apply("app"))
                .password(bytes.apply(FieldTrace.PASSWORD))
                .build()) {
            long first = etcd.getLeaseClient().grant(600).get().getID();
            long second = etcd.getLeaseClient().grant(600).get().getID();
            etcd.getLockClient().lock(bytes.apply("shop/etcd"), first).get();
            var next = etcd.getLockClient().lock(bytes.apply("shop/etcd"), second);
            Waiting.until(() -> listed("etcd", "shop/").getFirst().getWaitingTotal() == 1);
            String time = "170000000000000000";
            for (String key :
                    List.of("rw/read/T1", "rw/read/T2", "rw/write/T3", "rw/read/T4", "locks/a", "block", "web/1")) {
                var leased = PutOption.builder().withLeaseId(first).build();
                etcd.getKVClient()
                        .put(bytes.apply("shop/" + key.replace("T", time)), ByteSequence.EMPTY, leased)
                        .get();
            }
            assertThat(summaries("etcd", ""))
                    .containsExactly(
                            "shop/etcd: mutex or election 1+1",
                            "shop/locks/a: key with a lease 1+0",
                            "shop/rw: read-write lock 2+2");
            // etcd's keys store no address. It comes from the record of who has written them.
            Waiting.until(() -> ctl("rita", "lock show shop/etcd").matches("(?s).*holder .*from 127.0.0.1 as app\n.*"));
            checkRelease("etcd", "shop/etcd", next::get);
        }
    }

    @Test
    void zooKeepersRecipes() throws Exception {
        var client = new ZooKeeper("127.0.0.1:" + cluster.protocolPort(0, "zookeeper"), 30_000, _ -> {});
        try {
            client.addAuthInfo("digest", utf8("app:" + FieldTrace.PASSWORD));
            String uuid = "_c_0f8fad5b-d9cb-469f-a165-70867728950e-";
            for (String path :
                    List.of("m", "rw", "vote", "pool", "pool/leases", "pool/locks", "kazoo", "queue", "own")) {
                var acl = path.equals("own") ? ZooDefs.Ids.CREATOR_ALL_ACL : ZooDefs.Ids.OPEN_ACL_UNSAFE;
                client.create("/shop/" + path, utf8("3"), acl, CreateMode.PERSISTENT);
            }
            for (String path : List.of(
                    "m/zlock-",
                    "m/Ulock-",
                    "rw/U__READ__",
                    "rw/U__READ__",
                    "rw/U__WRIT__",
                    "vote/Ulatch-",
                    "pool/leases/Ulease-",
                    "pool/locks/Ulock-",
                    "pool/leases/Ulease-",
                    "queue/item-",
                    "own/a__lock__")) {
                String name = "/shop/" + path.replace("U", uuid);
                client.create(name, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL);
            }
            for (String path : List.of("kazoo/" + "ab".repeat(16), "ElectorLock", "member")) {
                client.create("/shop/" + path, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            }
            assertThat(summaries("zookeeper", ""))
                    .containsExactlyInAnyOrder(
                            "/shop/m: mutex 1+1",
                            "/shop/rw: read-write lock 2+1",
                            "/shop/vote: election 1+0",
                            "/shop/pool: semaphore 1+1",
                            "/shop/kazoo: semaphore 1+0",
                            "/shop/own: mutex 1+0",
                            "/shop/ElectorLock: ephemeral node 1+0");
            assertThat(listed("zookeeper", "/shop/m").getFirst().getHolders(0).getOwner())
                    .contains("zlock-");
            checkRelease("zookeeper", "/shop/m", () -> true);

            assertThat(ctl("rita", "lock list /shop/own"))
                    .as("the ACL hides the lock")
                    .isEmpty();
            ctl("sam", "lock release /shop/own --force --yes");
            assertThat(client.getChildren("/shop/own", false)).isEmpty();
            long czxid = client.exists("/shop/ElectorLock", false).getCzxid();
            assertRefused(new ZooKeeperRequest.ForceRelease("/shop/ElectorLock", czxid - 1).command());
        } finally {
            client.close();
        }
    }

    @Test
    void consulsLocksAndSemaphores() throws Exception {
        consul("catalog/register", "{\"Node\":\"shop-a\",\"Address\":\"10.0.0.1\"}");
        String body = "{\"Node\":\"shop-a\",\"Checks\":[],\"NodeChecks\":[]}";
        String first = consul("session/create", body).split("\"", -1)[3];
        String second = consul("session/create", body).split("\"", -1)[3];
        consul("kv/shop/consul?acquire=" + first, "kept");
        for (String session : List.of(first, second)) {
            consul("kv/shop/seats/" + session + "?acquire=" + session, "");
        }
        consul("kv/shop/seats/.lock", "{\"Limit\":1,\"Holders\":{\"" + first + "\":true}}");
        assertThat(summaries("consul", "")).containsExactly("shop/consul: mutex 1+0", "shop/seats: semaphore 1+1");
        checkRelease("consul", "shop/consul", () -> {
            assertThat(ctl("rita", "consul get shop/consul")).contains("kept");
            return assertThat(consul("kv/shop/consul?acquire=" + second, "")).startsWith("true");
        });
        ctl("sam", "lock release shop/seats --force --yes");
        assertThat(summaries("consul", "shop/seats")).containsExactly("shop/seats: semaphore 0+1");
    }

    /// The locks last an hour, so only the message of the release can wake a waiter in time.
    @Test
    void redissonsLocksWakeTheirWaiters() throws Exception {
        var config = new Config().setUsername("app").setPassword(FieldTrace.PASSWORD);
        config.useSingleServer()
                .setAddress("redis://127.0.0.1:" + cluster.protocolPort(0, "redis"))
                .setConnectionMinimumIdleSize(1);
        var redisson = Redisson.create(config);
        try {
            RLock plain = redisson.getLock("shop:plain");
            RLock fair = redisson.getFairLock("shop:fair");
            var shared = redisson.getReadWriteLock("shop:rw");
            for (RLock lock : List.of(plain, fair, shared.readLock())) {
                lock.lockAsync(1, TimeUnit.HOURS, 1).get();
            }
            shared.readLock().lockAsync(1, TimeUnit.HOURS, 2).get();
            var nextPlain = plain.lockAsync(1, TimeUnit.HOURS, 3);
            var nextFair = fair.lockAsync(1, TimeUnit.HOURS, 3);
            var writer = shared.writeLock().lockAsync(1, TimeUnit.HOURS, 3);
            Waiting.until(() -> listed("redis", "shop:fair").getFirst().getWaitingTotal() == 1);
            assertThat(summaries("redis", ""))
                    .containsExactlyInAnyOrder(
                            "shop:plain: reentrant lock 1+0",
                            "shop:fair: fair lock 1+1",
                            "shop:rw: read-write lock 2+0");
            checkRelease("redis", "shop:plain", nextPlain::get);
            ctl("sam", "lock release shop:fair --force --yes");
            nextFair.get();
            release("sam", listed("redis", "shop:rw").getFirst());
            assertThat(summaries("redis", "shop:rw")).containsExactly("shop:rw: read-write lock 1+0");
            release("sam", listed("redis", "shop:rw").getFirst());
            writer.get();
            assertRefused(RedisModule.MACHINE.command(
                    new RedisOperation.ForceRelease(0, Bytes.utf8("shop:plain"), Bytes.EMPTY, 1)));
        } finally {
            redisson.shutdown(0, 1, TimeUnit.SECONDS);
        }
    }

    @Test
    void aTeamDoesNotSeeClientsFromOutside() {
        var config = DefaultJedisClientConfig.builder()
                .user("root")
                .password(FieldTrace.PASSWORD)
                .clientName("secret-program")
                .timeoutMillis(60_000)
                .build();
        try (var redis = new Jedis(new HostAndPort("127.0.0.1", cluster.protocolPort(0, "redis")), config);
                var _ = root.locks().lock("shop/ofroot").acquire().await()) {
            redis.set("shop:ofroot", "t", SetParams.setParams().nx());
            for (String name : List.of("shop:ofroot", "shop/ofroot")) {
                for (String command : List.of("list %s", "show %s", "list %s -o json", "show %s -o json")) {
                    assertThat(ctl("root", "lock " + command.formatted(name))).contains("127.0.0.1");
                    assertThat(ctl("rita", "lock " + command.formatted(name)).replace(name, ""))
                            .contains("(hidden)")
                            .doesNotContain("secret-program", "127.0.0.1", "root");
                }
            }
            assertThat(run("rita", "lock release shop:ofroot --force --yes").err())
                    .contains("permission to read and write this name");
            assertThat(run("bea", "use redis-key shop:ofroot").err()).contains("permission to read or write this name");
            assertThat(run("bea", "lock release shop:ofroot --kind redis --force --yes")
                            .err())
                    .contains("or you may not read it");
            assertThat(run("sam", "lock release shop:ofroot --force --yes").err())
                    .contains("next holder; with --session t, it is safe to repeat");
            assertThat(ctl("rita", "changes --kind cluster --by sam -o json --name shop:ofroot"))
                    .contains("lock.force-release")
                    .doesNotContain("as root");

            redis.set("shop:ofroot", "next", SetParams.setParams().nx());
            assertThat(run("sam", "lock release shop:ofroot --force --yes --session t")
                            .code())
                    .isEqualTo(1);
            var overtaken = CliRunner.of(cluster)
                    .with("ALTHING_PASSWORD", FieldTrace.PASSWORD)
                    .as("sam")
                    .typing("y")
                    .whileAsked(() -> redis.del("shop:ofroot"))
                    .run("lock", "release", "shop:ofroot", "--force");
            assertThat(overtaken.err())
                    .contains("no longer holds", "`lock show`")
                    .doesNotContain("acquire", "HeldLocks");
        }
    }

    @Test
    void terraformsStateLocks() throws Exception {
        String url = cluster.url(0) + "/terraform/state/shop/network";
        send("LOCK", url, "{\"ID\":\"a\",\"Who\":\"ann@laptop\"}");
        assertThatThrownBy(() -> release("rita", listed("terraform", "").getFirst()))
                .isInstanceOf(AccessDeniedException.class);
        checkRelease("terraform", "shop/network", () -> send("LOCK", url, "{\"ID\":\"b\"}"));
    }

    @Test
    void kubernetesLeases() throws Exception {
        String leases = "http://127.0.0.1:" + cluster.protocolPort(0, "kubernetes")
                + "/apis/coordination.k8s.io/v1/namespaces/shop/leases";
        String lease = """
                {"metadata":{"name":"operator"},"spec":{"holderIdentity":"%s","leaseDurationSeconds":3600}}""";
        assertThat(send("POST", leases, lease.formatted("pod-1"))).contains("pod-1");
        checkRelease("kubernetes", "shop/operator", () -> {
            String free = send("GET", leases + "/operator", "");
            return send(
                    "PUT",
                    leases + "/operator",
                    free.replace("\"holderIdentity\":\"\"", "\"holderIdentity\":\"pod-2\""));
        });
    }
}
