package io.althing.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.server.CtlRunner;
import io.althing.testkit.TestCluster;
import io.althing.testkit.redis.RespClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.function.Executable;

/// The locks, sessions and tokens of other systems' protocols, a sharded key, and an actor.
final class ProtocolWork implements OpenWork {
    private static final String ACCOUNTS = "/api/v1/namespaces/default/serviceaccounts";
    private static final String STATE = "/terraform/state/held";

    /// A kind of token.
    ///
    /// @param issue a request whose response has a new token in `field`
    /// @param use a request that fails with an invalid token
    private record TokenKind(String protocol, String issue, String field, String use, List<String> issued) {}

    private final TestCluster cluster;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<TokenKind> tokenKinds;
    private final String holder;
    private final String rival;

    ProtocolWork(TestCluster cluster, String password) throws Exception {
        this.cluster = cluster;
        String session = "PUT /v1/session/create {'TTL':'2h','NodeChecks':[],'LockDelay':'1ms'}";
        holder = field("ID", call("consul", session));
        rival = field("ID", call("consul", session));
        call("consul", "PUT /v1/kv/held?acquire=" + holder);
        call("etcd", "LOCK " + STATE + " {'ID':'holder'}");
        assertThat(redis("SET held holder NX PX 7200000")).isEqualTo("+OK");
        call("kubernetes", "POST " + ACCOUNTS + " {'metadata':{'name':'robot'}}");
        startActor();
        ctl("shards", "add", "first", String.join(",", cluster.urls()));
        ctl("shards", "move", "first", "--all");
        ctl("shards", "put", "alice", "ninety");
        String login = "POST /v3/auth/authenticate {'name':'root','password':'" + password + "'}";
        String ofAccount = "POST " + ACCOUNTS + "/robot/token {'spec':{'expirationSeconds':7200}}";
        tokenKinds = List.of(
                new TokenKind("etcd", login, "token", "POST /v3/kv/range {'key':'YQ=='}", new ArrayList<>()),
                new TokenKind(
                        "consul", "PUT /v1/acl/token {}", "SecretID", "GET /v1/acl/token/self", new ArrayList<>()),
                new TokenKind("kubernetes", ofAccount, "token", "GET /api", new ArrayList<>()));
    }

    private void startActor() throws Exception {
        String lease = field("ID", call("etcd", "POST /v3/lease/grant {'TTL':3600}"));
        tasks("Open", "{'session':" + lease + ",'ttl_millis':3600000}");
        tasks("RegisterNode", "{'session':" + lease + ",'node':{'id':'node','name':'host','resources':{'CPU':1}}}");
        tasks("StartJob", "{'session':" + lease + ",'namespace':'shop'}");
        tasks("CreateActor", "{'definition':{'id':'actor','job':1,'resources':{'CPU':1}},'creation':'b3Blbg=='}");
    }

    @Override
    public Map<String, Executable> checks() {
        var checks = new LinkedHashMap<String, Executable>();
        checks.put(
                "Consul's lock is held",
                () -> assertThat(call("consul", "PUT /v1/kv/held?acquire=" + rival))
                        .contains("false"));
        checks.put(
                "Redis' lock is held",
                () -> assertThat(redis("SET held rival NX GET")).contains("holder"));
        checks.put(
                "Redis' lock keeps its time",
                () -> assertThat(Long.parseLong(redis("TTL held").substring(1))).isBetween(1L, 7_200L));
        checks.put(
                "Terraform's lock is held",
                () -> assertThat(send("etcd", 0, "LOCK " + STATE + " {'ID':'rival'}", "")
                                .body())
                        .contains("\"holder\""));
        checks.put(
                "the actor lives",
                () -> assertThat(tasks("GetCreation", "{'actor':'actor'}")).contains("b3Blbg=="));
        checks.put(
                "the sharded key exists",
                () -> assertThat(ctl("shards", "get", "alice")).contains("ninety"));
        tokenKinds.forEach(kind -> checks.put(
                "each member accepts all tokens of " + kind.protocol,
                () -> assertThat(refusals(kind)).isEmpty()));
        return checks;
    }

    /// Gets a token from each member, and shows all tokens since the start of the test to each member.
    private List<String> refusals(TokenKind kind) throws Exception {
        for (int member = 0; member < cluster.size(); member++) {
            kind.issued.add(field(
                    kind.field, send(kind.protocol, member, kind.issue, "").body()));
        }
        List<String> refusals = new ArrayList<>();
        for (int member = 0; member < cluster.size(); member++) {
            // After a linearizable read, the member has applied the new tokens.
            send("etcd", member, "POST /v3/kv/range {'key':'YQ=='}", "");
            assertThat(send(kind.protocol, member, kind.use, "invalid").statusCode())
                    .isIn(401, 403);
            for (int number = 0; number < kind.issued.size(); number++) {
                var response = send(kind.protocol, member, kind.use, kind.issued.get(number));
                if (response.statusCode() != 200) {
                    refusals.add("token " + number + " at m" + member + ": " + response.body());
                }
            }
        }
        return refusals;
    }

    @Override
    public Map<String, Executable> lastSteps() {
        return Map.of(
                "Consul's lock is released",
                        () -> assertThat(call("consul", "PUT /v1/kv/held?release=" + holder))
                                .contains("true"),
                "Redis' lock is released", () -> assertThat(redis("DEL held")).isEqualTo(":1"),
                "Terraform's lock is released", () -> call("etcd", "UNLOCK " + STATE + " {'ID':'holder'}"),
                "the actor is stopped", () -> tasks("StopActor", "{'actor':'actor'}"));
    }

    private String tasks(String method, String json) {
        return ctl("api", "Tasks." + method, json.replace('\'', '"'));
    }

    private String ctl(String... arguments) {
        return new CtlRunner()
                .run(Stream.concat(Stream.of(arguments), Stream.of("--endpoints=" + cluster.url(0)))
                        .toList());
    }

    private String redis(String command) throws IOException {
        try (var connection = new RespClient(cluster.protocolPort(0, "redis"))) {
            return connection.run(command);
        }
    }

    private String call(String protocol, String request) throws Exception {
        var response = send(protocol, 0, request, "");
        assertThat(response.statusCode()).as("%s: %s", request, response.body()).isLessThan(300);
        return response.body();
    }

    /// Sends a request such as `PUT /path {'a':1}`, with a token unless that is empty.
    private HttpResponse<String> send(String protocol, int member, String text, String token) throws Exception {
        String[] words = (text + " ").split(" ", 3);
        int port = protocol.equals("etcd") ? cluster.clientPort(member) : cluster.protocolPort(member, protocol);
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + words[1]))
                .timeout(Duration.ofMinutes(1))
                .header("Content-Type", "application/json")
                .method(words[0], HttpRequest.BodyPublishers.ofString(words[2].replace('\'', '"')));
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static String field(String name, String json) {
        Matcher found = Pattern.compile("\"" + name + "\": ?\"([^\"]+)").matcher(json);
        assertThat(found.find()).as("%s in %s", name, json).isTrue();
        return found.group(1);
    }

    @Override
    public void disconnect() {
        http.close();
    }
}
