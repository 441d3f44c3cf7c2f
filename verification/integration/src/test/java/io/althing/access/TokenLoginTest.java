package io.althing.access;

import static io.althing.access.Client.OTHER_TEAM;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.admin.AuditFilter;
import io.althing.client.error.AuthenticationException;
import io.althing.store.command.AuthChange;
import io.althing.testkit.process.Polling;
import io.althing.testkit.redis.RespClient;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A token works as the password in every protocol that has one, until it ends.
@Tag("extended")
class TokenLoginTest {
    private static final String USER = OTHER_TEAM.user;
    private static final String KEY = "\"b3RoZXI=\"";

    private static SecuredCluster cluster;
    private static Wires wires;
    private static Althing root;

    @BeforeAll
    static void start() throws Exception {
        cluster = new SecuredCluster();
        wires = new Wires(cluster);
        root = cluster.members.connect(AlthingOptions.defaults().login("root", Client.PASSWORD));
        String publish = "POST /nacos/v1/cs/configs?dataId=file&group=other&content=a";
        assertThat(wires.of("nacos", publish).send(publish, Client.VICTIM).text())
                .contains("true");
        assertThat(wires.of("native", "")
                        .send("Messaging/SaveTopic {topic:{name:othertopic}}", Client.VICTIM)
                        .isOk())
                .isTrue();
    }

    @AfterAll
    static void stop() throws IOException {
        root.close();
        wires.close();
        cluster.close();
    }

    private static String create(String user, String name, Duration life) {
        return root.logins().createToken(user, name, life).await().secret();
    }

    private static Wire.Reply http(int port, String request, String authorization) throws IOException {
        String[] parts = (request + " ").split(" ", 3);
        return SecuredCluster.http(port, parts[0], parts[1], Map.of("Authorization", authorization), parts[2].strip());
    }

    private static String field(Wire.Reply reply, String name) {
        assertThat(reply.isOk()).as(reply.text()).isTrue();
        return JsonParser.parseString(reply.text().substring(reply.text().indexOf('\n')))
                .getAsJsonObject()
                .get(name)
                .getAsString();
    }

    private static Wire.Reply etcdLogin(String secret) throws IOException {
        return http(
                cluster.clientPort(),
                "POST /v3/auth/authenticate {\"name\":\"other\",\"password\":\"" + secret + "\"}",
                "");
    }

    private static Wire.Reply nacosLogin(String secret) throws IOException {
        return http(cluster.port("nacos"), "POST /nacos/v1/auth/login?username=other&password=" + secret, "");
    }

    /// Returns for each way to log in whether the member accepts a secret for the user.
    private static Map<String, Boolean> logins(String secret) throws Exception {
        var accepted = new TreeMap<String, Boolean>();
        String basic = "Basic " + Base64.getEncoder().encodeToString((USER + ":" + secret).getBytes(UTF_8));
        accepted.put("etcd", etcdLogin(secret).isOk());
        accepted.put("nacos", nacosLogin(secret).isOk());
        accepted.put(
                "consul",
                http(cluster.port("consul"), "PUT /v1/kv/other a", "Bearer other:" + secret)
                        .isOk());
        accepted.put(
                "kubernetes",
                http(cluster.port("kubernetes"), "GET /api", basic).isOk());
        accepted.put(
                "spring",
                http(cluster.clientPort(), "GET /config/other/default", basic).isOk());
        accepted.put(
                "metrics", http(cluster.clientPort(), "GET /metrics", basic).isOk());
        accepted.put(
                "terraform",
                http(cluster.clientPort(), "POST /terraform/state/other {\"serial\":1,\"lineage\":\"a\"}", basic)
                        .isOk());
        try (var redis = new RespClient(cluster.port("redis"));
                var zooKeeper = new ZooKeeperWire(cluster.port("zookeeper"))) {
            accepted.put("redis", redis.call("AUTH", USER, secret).equals("+OK"));
            accepted.put(
                    "zookeeper",
                    zooKeeper
                            .send("AUTH 0 digest other:" + secret, Client.ANONYMOUS)
                            .isOk());
        }
        cluster.secrets.put(OTHER_TEAM, secret);
        accepted.put(
                "apollo",
                !send("apollo", "GET /configs/other/default/application").text().contains("HTTP/1.1 401"));
        accepted.put(
                "rocketmq",
                send(
                                "rocketmq",
                                "MessagingService/QueryRoute {topic:{name:othertopic},"
                                        + "endpoints:{addresses:[{host:localhost,port:1}]}}")
                        .isOk());
        accepted.put(
                "rocketmq classic",
                send("rocketmq", "classic ROUTE {topic:othertopic}").isOk());
        return accepted;
    }

    /// Returns for each protocol with bearer tokens whether the member accepts a token.
    private static Map<String, Boolean> bearers(String token) throws Exception {
        cluster.secrets.put(OTHER_TEAM, token);
        return Map.of(
                "etcd", send("etcd", "KV/Range {key:" + KEY + "}").isOk(),
                "native", send("native", "Locks/Look {name:other}").isOk(),
                "consul", send("consul", "PUT /v1/kv/other a").isOk(),
                "nacos",
                        send("nacos", "ConfigQueryRequest {\"dataId\":\"file\",\"group\":\"other\"}")
                                .isOk(),
                "apollo", send("apollo", "GET /openapi/v1/apps").isOk(),
                "kubernetes", send("kubernetes", "GET /api").isOk());
    }

    private static Wire.Reply send(String protocol, String request) throws Exception {
        return wires.of(protocol, request).send(request, OTHER_TEAM);
    }

    @Test
    void everyProtocolAcceptsATokenOfTheUserUntilItIsRevoked() throws Exception {
        String secret = create(USER, "everywhere", Duration.ZERO);
        assertThat(logins(secret)).doesNotContainValue(false);
        assertThat(logins(create("idle", "foreign", Duration.ZERO))).doesNotContainValue(true);
        var derived = List.of(secret, field(etcdLogin(secret), "token"), field(nacosLogin(secret), "accessToken"));
        for (String token : derived) {
            assertThat(bearers(token)).doesNotContainValue(false);
        }
        String kubeconfig =
                "Bearer " + field(http(cluster.clientPort(), "POST /kubernetes/kubeconfig?ttl=600", secret), "token");
        assertThat(http(cluster.port("kubernetes"), "GET /api", kubeconfig).isOk())
                .isTrue();

        root.logins().revokeToken(USER, "everywhere").await();

        assertThat(logins(secret)).doesNotContainValue(true);
        for (String token : derived) {
            assertThat(bearers(token)).doesNotContainValue(true);
        }
        assertThat(http(cluster.port("kubernetes"), "GET /api", kubeconfig).text())
                .contains("401");
        assertThat(etcdLogin(Client.PASSWORD).isOk())
                .as("wrong tokens do not delay the password")
                .isTrue();
    }

    @Test
    void openConnectionsEndWhenTheirTokenExpires() throws Exception {
        String secret = create(USER, "expiring", Duration.ZERO);
        cluster.secrets.put(OTHER_TEAM, secret);
        try (var grpc = new GrpcWire(cluster, cluster.clientPort());
                var redis = new Socket("127.0.0.1", cluster.port("redis"));
                var zooKeeper = new ZooKeeperWire(cluster.port("zookeeper"))) {
            var watch = grpc.open("Watch/Watch {create_request:{key:" + KEY + "}}", OTHER_TEAM);
            var observer = grpc.open("Locks/Observe {name:otherfree}", OTHER_TEAM);
            assertThat(watch.next().isOk() && observer.next().isOk()).isTrue();
            redis.setSoTimeout(60_000);
            redis.getOutputStream().write(("AUTH other " + secret + "\r\nSUBSCRIBE other\r\n").getBytes(UTF_8));
            assertThat(new String(redis.getInputStream().readNBytes(9), UTF_8)).isEqualTo("+OK\r\n*3\r\n");
            assertThat(zooKeeper
                            .send("AUTH 0 digest other:" + secret, Client.ANONYMOUS)
                            .isOk())
                    .isTrue();

            String next = root.logins()
                    .rotateToken(USER, "expiring", Duration.ZERO, Duration.ofSeconds(1))
                    .await()
                    .secret();

            assertThat(watch.next().text()).containsIgnoringCase("denied");
            assertThat(observer.next().text()).containsIgnoringCase("denied");
            assertThat(new String(redis.getInputStream().readAllBytes(), UTF_8)).contains("subscribe");
            // The member closes the connection at its next check, and denies its requests until then.
            Polling.await("ZooKeeper's connection is closed", () -> {
                try {
                    assertThat(zooKeeper
                                    .send("CREATE /other value acl 0", Client.ANONYMOUS)
                                    .isOk())
                            .isFalse();
                    return false;
                } catch (IOException _) {
                    return true;
                }
            });
            assertThat(etcdLogin(secret).isOk()).isFalse();
            assertThat(etcdLogin(next).isOk()).isTrue();
        }
    }

    @Test
    void aTokenYieldsNoSecretThatOutlastsIt() throws Exception {
        cluster.secrets.put(OTHER_TEAM, create(USER, "stolen", Duration.ZERO));

        assertThat(send("native", "Logins/CreateToken {name:more}").text()).contains("cannot create or rotate");
        assertThat(send("native", "Logins/RotateToken {name:stolen}").text()).contains("cannot create or rotate");
        assertThat(send(
                                "native",
                                "Logins/ChangePassword {old_password:" + cluster.token(OTHER_TEAM) + ",new_password:a}")
                        .text())
                .contains("the current password is wrong");
        assertThat(http(cluster.clientPort(), "GET /rocketmq/access-keys/other", cluster.token(OTHER_TEAM))
                        .text())
                .contains("403");
        assertThat(send("apollo", "GET /openapi/v1/apps/other/envs/DEV/accesskeys")
                        .text())
                .contains("403");
    }

    @Test
    void aNewPasswordTellsOpenStreamsToLogInAgain() throws Exception {
        try (var grpc = new GrpcWire(cluster, cluster.clientPort());
                var nacos = new NacosWire(cluster);
                Althing program =
                        cluster.members.connect(AlthingOptions.defaults().login("idle", Client.PASSWORD))) {
            var renewals = grpc.open("Lease/LeaseKeepAlive {ID:1}", Client.WITHOUT_RIGHTS);
            assertThat(renewals.next().isOk()).isTrue();
            cluster.change(new AuthChange.GrantRole("idle", "other"));
            String subscribe = "SubscribeServiceRequest {\"serviceName\":\"other\",\"subscribe\":true}";
            assertThat(nacos.send(subscribe, Client.WITHOUT_RIGHTS).isOk()).isTrue();

            root.access().changePassword("idle", Client.PASSWORD).await();

            assertThat(renewals.next().text()).contains("UNAVAILABLE", "the password has changed: log in again");
            nacos.closed.get(30, TimeUnit.SECONDS);
            assertThat(program.logins().tokensOf("").await()).noneMatch(token -> token.isCurrent());
            root.access().changePassword("idle", "another").await();
            assertThatThrownBy(() -> program.logins().tokensOf("").await()).isInstanceOf(AuthenticationException.class);
        }
    }

    @Test
    void theSdkChangesToARotatedTokenWithoutARestart() {
        var file = new AtomicReference<>(create(USER, "mounted", Duration.ZERO));
        try (Althing program = cluster.members.connect(AlthingOptions.defaults().bearerToken(file::get))) {
            assertThat(program.logins().tokensOf("").await()).anyMatch(token -> token.isCurrent());
            file.set(root.logins()
                    .rotateToken(USER, "mounted", Duration.ZERO, Duration.ZERO)
                    .await()
                    .secret());
            assertThat(program.logins().tokensOf("").await()).anyMatch(token -> token.isCurrent());

            root.logins().revokeToken(USER, "mounted").await();
            assertThatThrownBy(() -> program.logins().tokensOf("").await()).isInstanceOf(AuthenticationException.class);
        }
    }

    @Test
    void aFailedLoginIsAuditedInEveryProtocolWithoutItsSecret() throws Exception {
        String secret = "althing_" + "7".repeat(64);
        assertThat(logins(secret)).doesNotContainValue(true);
        assertThat(bearers(secret)).doesNotContainValue(true);
        // The member applies the writes of anonymous callers in their order, so this record is the last.
        try (var redis = new RespClient(cluster.port("redis"))) {
            redis.call("AUTH", "a-password-as-a-name", "wrong");
        }
        Supplier<List<String>> records =
                () -> root.audit().newest(AuditFilter.ALL.action("login.failed"), 1000).await().entries().stream()
                        .map(entry -> entry.subject() + " " + entry.address() + " " + entry.detail())
                        .toList();
        Polling.await("the last record", () -> records.get().contains("(unknown) 127.0.0.1 over redis, attempt 1"));
        assertThat(records.get())
                .containsAll(Stream.of(
                                "etcd",
                                "nacos",
                                "consul",
                                "kubernetes",
                                "spring",
                                "metrics",
                                "terraform",
                                "redis",
                                "zookeeper",
                                "apollo",
                                "rocketmq")
                        .map(protocol -> "other 127.0.0.1 over " + protocol + ", attempt 1")
                        .toList())
                .contains("(unknown) 127.0.0.1 over native, attempt 1")
                .noneMatch(text -> text.contains(secret) || text.contains("a-password"));
    }
}
