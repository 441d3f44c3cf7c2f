package io.althing.protocol.consul.acl;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.consul.state.ConsulView;
import io.althing.platform.authentication.HmacTokenProvider;
import io.althing.protocol.consul.ConsulFixture;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.User;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class TokenTest {
    private static final ConsulFixture CONSUL = new ConsulFixture();

    @BeforeAll
    static void turnAuthenticationOn() throws Exception {
        CONSUL.put("/v1/agent/service/register", "{\"Name\": \"web\"}");
        CONSUL.put("/v1/agent/service/register", "{\"Name\": \"db\"}");
        var hashed = new CompletableFuture<String>();
        CONSUL.context.passwordHasher().hash("1", hashed::complete);
        for (AuthChange change : List.of(
                new AuthChange.AddUser("root", hashed.get(10, TimeUnit.SECONDS)),
                new AuthChange.GrantRole("root", "root"),
                new AuthChange.AddUser("ann", hashed.get(10, TimeUnit.SECONDS)),
                new AuthChange.AddRole("web"),
                new AuthChange.GrantPermission(
                        "web",
                        new RangePermission(
                                RangePermission.Access.READ_WRITE, KeyRange.single(Bytes.utf8("service/web")))),
                new AuthChange.GrantPermission(
                        "web",
                        new RangePermission(RangePermission.Access.READ, KeyRange.single(ConsulView.nameOfKey("a")))),
                new AuthChange.GrantPermission(
                        "web",
                        new RangePermission(
                                RangePermission.Access.WRITE, KeyRange.single(Bytes.utf8("service/written")))),
                new AuthChange.GrantRole("ann", "web"),
                new AuthChange.AddUser("null", hashed.get(10, TimeUnit.SECONDS)),
                new AuthChange.GrantRole("null", "web"),
                new AuthChange.Enable(Bytes.utf8("key")))) {
            var applied = new CompletableFuture<Object>();
            CONSUL.member.write(change, applied::complete);
            assertThat(applied.get(10, TimeUnit.SECONDS))
                    .asString()
                    .doesNotContain(CommandResult.Failed.class.getSimpleName());
        }
    }

    @AfterAll
    static void close() {
        CONSUL.close();
    }

    private static HttpResponse<String> get(String path, String token) throws Exception {
        return CONSUL.send(HttpRequest.newBuilder(CONSUL.uri(path)).header("X-Consul-Token", token));
    }

    @Test
    void clientsSeeWhatTheirUserMayRead() throws Exception {
        HttpResponse<String> ofAnn = get("/v1/catalog/services", "ann:1");
        assertThat(ofAnn.body()).isEqualTo("{\"web\":[]}");
        assertThat(ofAnn.headers().firstValue("X-Consul-Results-Filtered-By-ACLs"))
                .contains("true");
        assertThat(get("/v1/catalog/services", "root:1").body()).contains("consul", "db", "web");
        assertThat(CONSUL.get("/v1/catalog/services").body()).isEqualTo("{}");
    }

    /// Clients of one user that wait for a change share its result.
    @Test
    void anonymousClientsShareNothingWithAUserOfAnyName() throws Exception {
        String index = get("/v1/health/service/web", "null:1")
                .headers()
                .firstValue("X-Consul-Index")
                .orElseThrow();
        var waiting = CONSUL.getLater("/v1/health/service/web?token=null:1&wait=60s&index=" + index);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (!CONSUL.waitingCalls().contains("kind=\"consul_query\"} 1\n")) {
            assertThat(System.nanoTime()).as("the call waits").isLessThan(deadline);
            LockSupport.parkNanos(1_000_000);
        }
        assertThat(get("/v1/health/service/web", "null:1").body()).contains("web");
        assertThat(CONSUL.get("/v1/health/service/web").body()).isEqualTo("[]");
        waiting.cancel(true);
    }

    @Test
    void aQueryThatWaitsEndsWhenItsUserLosesThePermission() throws Exception {
        var waiting = waitAs("bob", "/v1/kv/a", "/v1/health/service/web");
        change(new AuthChange.RevokeRole("bob", "web"));

        assertThat(waiting.getFirst().get(20, TimeUnit.SECONDS).statusCode()).isEqualTo(403);
        assertThat(waiting.getLast().get(20, TimeUnit.SECONDS).body()).isEqualTo("[]");
    }

    @Test
    void aQueryThatWaitsEndsWhenItsUserIsDeleted() throws Exception {
        var waiting = waitAs("eve", "/v1/catalog/services");
        change(new AuthChange.DeleteUser("eve"));

        assertThat(waiting.getFirst().get(20, TimeUnit.SECONDS).statusCode()).isEqualTo(403);
    }

    /// Adds a user with ann's password and role, and returns when its queries wait.
    private static List<CompletableFuture<HttpResponse<String>>> waitAs(String user, String... paths) throws Exception {
        var ann = Objects.requireNonNull(CONSUL.member.store().auth().user("ann"));
        change(new AuthChange.AddUser(user, ann.passwordHash()));
        change(new AuthChange.GrantRole(user, "web"));
        awaitWaiting(0);
        var waiting = new ArrayList<CompletableFuture<HttpResponse<String>>>();
        for (String path : paths) {
            String index = get(path, user + ":1")
                    .headers()
                    .firstValue("X-Consul-Index")
                    .orElseThrow();
            waiting.add(CONSUL.getLater(path + "?token=" + user + ":1&index=" + index));
        }
        awaitWaiting(paths.length);
        return waiting;
    }

    private static void change(AuthChange change) throws Exception {
        var applied = new CompletableFuture<Object>();
        CONSUL.member.write(change.onBehalfOf(Caller.of("root")), applied::complete);
        assertThat(applied.get(10, TimeUnit.SECONDS)).asString().doesNotContain("Failed");
    }

    private static void awaitWaiting(int queries) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (!CONSUL.waitingCalls().contains("althing_waiting_calls{kind=\"consul_query\"} " + queries + "\n")) {
            assertThat(System.nanoTime()).as("%d calls wait", queries).isLessThan(deadline);
            LockSupport.parkNanos(1_000_000);
        }
    }

    @Test
    void clientsChangeWhatTheirUserMayWrite() throws Exception {
        assertThat(register("web", "ann:1").statusCode()).isEqualTo(200);
        HttpResponse<String> denied = register("db", "ann:1");
        assertThat(denied.statusCode()).isEqualTo(403);
        assertThat(denied.body()).isEqualTo("Permission denied");
    }

    @Test
    void aTransactionReadsWhatItsUserMayRead() throws Exception {
        assertThat(read("get").statusCode()).isEqualTo(409);
        assertThat(read("get-tree").statusCode()).isEqualTo(403);
    }

    @Test
    void aTransactionLeavesOutWhatItsUserMayOnlyWrite() throws Exception {
        String node = CONSUL.member.status().name();
        HttpResponse<String> written = transact("[{\"Service\": {\"Verb\": \"set\", \"Node\": \"" + node
                + "\", \"Service\": {\"Service\": \"written\"}}}]");
        assertThat(written.statusCode()).isEqualTo(200);
        assertThat(written.body()).isEqualTo("{\"Results\":[],\"Errors\":null}");
        assertThat(get("/v1/catalog/service/written", "root:1").body()).contains(node);
    }

    private static HttpResponse<String> read(String verb) throws Exception {
        return transact("[{\"KV\": {\"Verb\": \"" + verb + "\", \"Key\": \"a\"}}]");
    }

    private static HttpResponse<String> transact(String body) throws Exception {
        return CONSUL.send(HttpRequest.newBuilder(CONSUL.uri("/v1/txn?token=ann:1"))
                .PUT(HttpRequest.BodyPublishers.ofString(body)));
    }

    /// It would renew the checks of the instance.
    @Test
    void repeatingARegistrationNeedsThePermissionToo() throws Exception {
        for (String token : List.of("ann:1", "")) {
            HttpResponse<String> denied = CONSUL.send(HttpRequest.newBuilder(CONSUL.uri("/v1/agent/service/register"))
                    .header("X-Consul-Token", token)
                    .PUT(HttpRequest.BodyPublishers.ofString("{\"Name\": \"db\"}")));
            assertThat(denied.statusCode()).isEqualTo(403);
        }
    }

    private static HttpResponse<String> register(String service, String token) throws Exception {
        String body = "{\"Name\": \"" + service + "\", \"Port\": " + System.nanoTime() % 1_000 + "}";
        return CONSUL.send(HttpRequest.newBuilder(CONSUL.uri("/v1/agent/service/register?token=" + token))
                .PUT(HttpRequest.BodyPublishers.ofString(body)));
    }

    @Test
    void whatConcernsTheClusterNeedsItsOwnPermission() throws Exception {
        for (String path : List.of(
                "/v1/agent/self",
                "/v1/agent/host",
                "/v1/agent/metrics",
                "/v1/operator/raft/configuration",
                "/v1/operator/autopilot/health",
                "/v1/operator/usage")) {
            assertThat(get(path, "ann:1").statusCode()).as(path).isEqualTo(403);
            assertThat(CONSUL.get(path).statusCode()).as(path).isEqualTo(403);
            assertThat(get(path, "root:1").statusCode()).as(path).isEqualTo(200);
        }
        assertThat(get("/v1/agent/members", "ann:1").body()).isEqualTo("[]");
        assertThat(get("/v1/agent/members", "root:1").body()).contains("\"Name\"");
    }

    @Test
    void tokensOfALoginAreAccepted() throws Exception {
        var authState = CONSUL.member.store().auth();
        String token = CONSUL.context
                .tokenProvider()
                .issue(authState, authState.users().get("ann"));
        assertThat(get("/v1/acl/token/self", token).body()).contains("\"Description\":\"ann\"");
    }

    @Test
    void anExpiredTokenWritesNothing() throws Exception {
        var authState = CONSUL.member.store().auth();
        User ann = authState.users().get("ann");
        Duration life = Duration.ofHours(1);
        var now = CONSUL.member.tokenTime();
        var earlier = now.withDate(now.dates().millis() - 2 * life.toMillis());
        String expired = new HmacTokenProvider(() -> earlier, life).issue(authState, ann);
        String before = get("/v1/catalog/service/web", "root:1").body();
        HttpResponse<String> refused = register("web", expired);
        assertThat(refused.statusCode()).isEqualTo(403);
        assertThat(refused.body()).isEqualTo("ACL not found");
        assertThat(get("/v1/catalog/service/web", "root:1").body()).isEqualTo(before);
        String valid = new HmacTokenProvider(() -> now, life).issue(authState, ann);
        assertThat(register("web", valid).statusCode()).isEqualTo(200);
    }

    @Test
    void wrongTokensAreRefused() throws Exception {
        for (String token : List.of("ann:2", "none:1", "unknown")) {
            HttpResponse<String> response = get("/v1/catalog/services", token);
            assertThat(response.statusCode()).isEqualTo(403);
            assertThat(response.body()).isEqualTo("ACL not found");
        }
    }

    @Test
    void aUserWhoOnlyReadsACheckDoesNotGetItsPassword() throws Exception {
        String registration = """
            {"Node": "probed", "Address": "10.0.0.1", "Service": {"Service": "probed"},
             "Check": {"CheckID": "c", "ServiceID": "probed", "Definition": {"HTTP": "http://a:s3cret@b/"}}}\
            """;
        var readable = new RangePermission(RangePermission.Access.READ, KeyRange.single(Bytes.utf8("service/probed")));
        for (AuthChange change : List.of(
                new AuthChange.AddRole("reader"),
                new AuthChange.GrantPermission("reader", readable),
                new AuthChange.GrantRole("null", "reader"))) {
            var applied = new CompletableFuture<Object>();
            CONSUL.member.write(new Command.Authenticated("root", change), applied::complete);
            applied.get(10, TimeUnit.SECONDS);
        }
        assertThat(CONSUL.put("/v1/catalog/register?token=root:1", registration).body())
                .isEqualTo("true");
        assertThat(get("/v1/health/checks/probed", "root:1").body()).contains("s3cret");
        assertThat(get("/v1/health/checks/probed", "null:1").body()).contains("http://***@b/");
    }

    @Test
    void aQueryDoesNotTakeATokenThatItWouldNotUse() throws Exception {
        var query = HttpRequest.BodyPublishers.ofString("{\"Token\": \"ann:1\", \"Service\": {\"Service\": \"web\"}}");
        assertThat(CONSUL.send(HttpRequest.newBuilder(CONSUL.uri("/v1/query?token=root:1"))
                                .POST(query))
                        .body())
                .startsWith("Token is not supported");
    }

    private static void allowAnn(String... keys) throws Exception {
        for (String key : keys) {
            var permission = new RangePermission(RangePermission.Access.WRITE, KeyRange.single(Bytes.utf8(key)));
            asRoot(new AuthChange.GrantPermission("web", permission));
        }
    }

    private static void asRoot(AuthChange change) throws Exception {
        var applied = new CompletableFuture<Object>();
        CONSUL.member.write(new Command.Authenticated("root", change), applied::complete);
        applied.get(10, TimeUnit.SECONDS);
    }

    @Test
    void aWaitingClientDoesNotGetAChangeAfterItHasLostThePermission() throws Exception {
        var key = KeyRange.single(ConsulView.nameOfKey("revoked"));
        asRoot(new AuthChange.GrantPermission("web", new RangePermission(RangePermission.Access.READ, key)));
        CONSUL.put("/v1/kv/revoked?token=root:1", "1");
        var first = get("/v1/kv/revoked", "ann:1");
        assertThat(first.statusCode()).isEqualTo(200);
        String index = first.headers().firstValue("X-Consul-Index").orElseThrow();
        var waiting = CONSUL.getLater("/v1/kv/revoked?token=ann:1&wait=60s&index=" + index);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (CONSUL.waitingCalls().contains("althing_waiting_calls{kind=\"consul_query\"} 0\n")) {
            assertThat(System.nanoTime()).as("the call waits").isLessThan(deadline);
            LockSupport.parkNanos(1_000_000);
        }

        asRoot(new AuthChange.RevokePermission("web", key));
        CONSUL.put("/v1/kv/revoked?token=root:1", "2");

        assertThat(waiting.get(20, TimeUnit.SECONDS).statusCode()).isEqualTo(403);
    }

    private static List<Integer> writeInUpperCase() throws Exception {
        var query = HttpRequest.BodyPublishers.ofString("{\"Name\": \"NEAR\", \"Service\": {\"Service\": \"web\"}}");
        return List.of(
                register("ORDERS", "ann:1").statusCode(),
                CONSUL.put("/v1/catalog/register?token=ann:1", "{\"Node\": \"HOST\", \"Address\": \"10.0.0.1\"}")
                        .statusCode(),
                CONSUL.send(HttpRequest.newBuilder(CONSUL.uri("/v1/query?token=ann:1"))
                                .POST(query))
                        .statusCode());
    }

    @Test
    void aNameWithUpperCaseNeedsThePermissionInLowerCaseToo() throws Exception {
        allowAnn("service/ORDERS", "node/HOST", "query/NEAR");
        assertThat(writeInUpperCase()).containsExactly(403, 403, 403);
        allowAnn("service/orders", "node/host", "query/near");
        assertThat(writeInUpperCase()).containsExactly(200, 200, 200);
    }

    @Test
    void anAnonymousClientDoesNotLearnWhichIdsExist() throws Exception {
        String check = "{\"Name\": \"db\", \"TCP\": \"127.0.0.1:1\", \"Interval\": \"1h\"}";
        assertThat(CONSUL.put("/v1/agent/check/register?token=root:1", check).statusCode())
                .isEqualTo(200);
        for (String id : List.of("db", "absent")) {
            for (String path : List.of(
                    "service/maintenance/%s?enable=true",
                    "service/maintenance/%s?enable=false",
                    "service/deregister/%s",
                    "check/deregister/%s",
                    "check/pass/%s")) {
                assertThat(CONSUL.put("/v1/agent/" + path.formatted(id), "").statusCode())
                        .as(path, id)
                        .isEqualTo(403);
            }
            for (String path : List.of("service/", "health/service/id/", "health/service/name/")) {
                assertThat(CONSUL.get("/v1/agent/" + path + id).statusCode())
                        .as(path + id)
                        .isEqualTo(404);
            }
        }
    }
}
