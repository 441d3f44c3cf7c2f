package io.althing.access;

import static io.althing.access.Client.ANONYMOUS;
import static io.althing.access.Client.OTHER_TEAM;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.althing.platform.authentication.UncheckedPasswords;
import io.althing.store.command.AuthChange;
import io.althing.store.data.Bytes;
import io.althing.testkit.redis.RespClient;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/// While authentication is off, every protocol treats a wrong password as no login.
class UncheckedPasswordsTest {
    private static final String WRONG = "not-the-password";

    /// The clients of these protocols send no password.
    private static final Set<String> WITHOUT_PASSWORDS = Set.of("dns", "seata");

    private static final Logger LOGGER = (Logger) LoggerFactory.getLogger(UncheckedPasswords.class);
    private static final ListAppender<ILoggingEvent> LOGGED = new ListAppender<>();

    private static SecuredCluster cluster;
    private static LoginUses uses;

    @BeforeAll
    static void start() throws Exception {
        LOGGED.start();
        LOGGER.setLevel(Level.WARN);
        LOGGER.addAppender(LOGGED);
        cluster = new SecuredCluster("--unsafe-no-fsync=true");
        uses = new LoginUses(cluster);
        uses.createData();
        uses.write("a");
    }

    @AfterAll
    static void stop() throws Exception {
        LOGGER.detachAppender(LOGGED);
        uses.close();
        cluster.close();
    }

    @BeforeEach
    void disable() {
        cluster.change(new AuthChange.Disable());
    }

    private static void enable() {
        cluster.change(new AuthChange.Enable(Bytes.utf8("another key")));
    }

    private static boolean basic(int port, String user, String target) throws IOException {
        String header = "Basic " + Base64.getEncoder().encodeToString((user + ":" + WRONG).getBytes(UTF_8));
        return SecuredCluster.http(port, "GET", target, Map.of("Authorization", header), "")
                .isOk();
    }

    private static Callable<Boolean> request(String protocol, String request, String secret) {
        return () -> uses.send(protocol, request, secret).isOk();
    }

    /// Logs in with a wrong password in each way. Returns requests that use the logins, by their
    /// protocol and a further word.
    private static Map<String, Callable<Boolean>> logIn(String user, RespClient redis, ZooKeeperWire zooKeeper)
            throws Exception {
        var requests = new TreeMap<String, Callable<Boolean>>();
        assertThat(redis.call("AUTH", WRONG)).isEqualTo("+OK");
        assertThat(redis.call("AUTH", user + ":" + WRONG)).isEqualTo("+OK");
        assertThat(redis.call("AUTH", user, WRONG)).isEqualTo("+OK");
        assertThat(redis.call("HELLO", "3", "AUTH", user, WRONG)).startsWith("%");
        assertThat(redis.run("CLIENT INFO")).contains("user=default");
        requests.put("redis", () -> redis.run("SET other a").equals("+OK"));

        assertThat(zooKeeper
                        .send("AUTH 0 digest " + user + ":" + WRONG, ANONYMOUS)
                        .isOk())
                .isTrue();
        requests.put(
                "zookeeper", () -> zooKeeper.send("GET_DATA / false", ANONYMOUS).isOk());

        for (String path : List.of("v1/auth/login", "v1/auth/users/login", "v3/auth/user/login")) {
            String login = "POST /nacos/" + path + "?username=" + user + "&password=" + WRONG;
            String token = uses.field("accessToken", "nacos", login, "");
            requests.put("nacos " + path, request("nacos", "GET /nacos/v1/cs/configs?dataId=file&group=other", token));
        }
        requests.put("consul", request("consul", "GET /v1/kv/otherwatched", user + ":" + WRONG));
        requests.put("consul token", request("consul", "GET /v1/kv/otherwatched", WRONG));
        requests.put("kubernetes", () -> basic(cluster.port("kubernetes"), user, "/api/v1/namespaces"));
        requests.put("terraform", () -> basic(cluster.clientPort(), user, "/terraform/state/other"));
        requests.put("spring", () -> basic(cluster.clientPort(), user, "/config/other/default"));
        requests.put("server metrics", () -> basic(cluster.clientPort(), user, "/metrics"));
        requests.put("apollo", request("apollo", "GET /configs/other/default/application", WRONG));
        requests.put("apollo open", request("apollo", "GET /openapi/v1/apps", WRONG));
        requests.put("rocketmq classic", request("rocketmq", "classic ROUTE {topic:othertopic}", WRONG));
        String route = "MessagingService/QueryRoute {topic:{name:othertopic},endpoints:{addresses:[{host:a,port:1}]}}";
        requests.put("rocketmq", request("rocketmq", route, WRONG));
        // etcd's clients recognise this error, and then go on without a token.
        assertThat(uses.send("etcd", "Auth/Authenticate {name:" + user + ",password:'" + WRONG + "'}", "")
                        .text())
                .contains("etcdserver: authentication is not enabled");
        requests.put("etcd", request("etcd", "KV/Put {key:<other>}", WRONG));
        requests.put("native", request("native", "Locks/Look {name:other}", WRONG));
        return requests;
    }

    private static boolean isServed(Callable<Boolean> request) throws Exception {
        try {
            return request.call();
        } catch (IOException _) {
            return false;
        }
    }

    @Test
    void aWrongPasswordIsServedUntilAuthenticationIsOn() throws Exception {
        for (String user : List.of("root", "unknown")) {
            try (var redis = new RespClient(cluster.port("redis"));
                    var zooKeeper = new ZooKeeperWire(cluster.port("zookeeper"))) {
                var requests = logIn(user, redis, zooKeeper);
                assertThat(requests.keySet().stream().map(name -> name.split(" ", 2)[0]))
                        .containsAll(cluster.members.server(0).routes().stream()
                                .map(route -> route.protocol())
                                .filter(protocol -> !WITHOUT_PASSWORDS.contains(protocol))
                                .distinct()
                                .toList());
                for (var each : requests.entrySet()) {
                    assertThat(isServed(each.getValue())).as(each.getKey()).isTrue();
                }
                enable();
                for (var each : requests.entrySet()) {
                    assertThat(isServed(each.getValue())).as(each.getKey()).isFalse();
                }
            }
            disable();
        }
        assertThat(LOGGED.list.stream().map(ILoggingEvent::getFormattedMessage))
                .singleElement()
                .asString()
                .contains("checks no passwords", "ctl auth enable")
                .doesNotContain(WRONG);
    }

    @Test
    void aRightPasswordOfRedisStillLogsInAndAWrongOneEndsThatLogin() throws IOException {
        try (var right = new RespClient(cluster.port("redis"));
                var wrong = new RespClient(cluster.port("redis"))) {
            assertThat(right.call("AUTH", OTHER_TEAM.user, Client.PASSWORD)).isEqualTo("+OK");
            assertThat(wrong.call("AUTH", "root", Client.PASSWORD)).isEqualTo("+OK");
            assertThat(wrong.call("AUTH", "idle", WRONG)).isEqualTo("+OK");
            enable();
            assertThat(right.run("SET other a")).isEqualTo("+OK");
            assertThat(wrong.run("SET other a")).startsWith("-NOAUTH");
        }
    }
}
