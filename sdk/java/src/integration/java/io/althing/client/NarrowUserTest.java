package io.althing.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.sun.net.httpserver.HttpServer;
import io.althing.agent.AgentProcess;
import io.althing.client.admin.Permission;
import io.althing.client.kv.Keys;
import io.althing.store.auth.User;
import io.althing.testkit.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// The user eve asks for something that she may ask for, in order to reach what is not hers.
@Tag("extended")
class NarrowUserTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final Map<String, String> TOKENS = new HashMap<>();

    /// The paths of the requests that the servers of [#listen] have got.
    private static final List<String> CALLED = new CopyOnWriteArrayList<>();

    private static TestCluster cluster;

    /// Stands for another data centre.
    private static HttpServer target;

    @TempDir
    private static Path directory;

    @BeforeAll
    static void start() throws Exception {
        target = listen("127.0.0.1");
        Path datacenters = Files.writeString(
                directory.resolve("datacenters.yaml"),
                "dc2: {endpoints: ['http://127.0.0.1:1'], consul-url: '" + url(target) + "'}");
        cluster = TestCluster.start(
                1,
                "--protocols=consul",
                "--consul-listen-urls=tcp://127.0.0.1:0",
                "--bcrypt-cost=4",
                "--health-check-networks=127.0.0.1",
                "--participant-networks=127.0.0.1",
                "--follow-datacenters=" + datacenters);
        var prefixes = Map.of(
                "root", List.<String>of(),
                "eve",
                        List.of(
                                "config/o/a/e/dev/",
                                "service/eve",
                                "topic/shared",
                                "/tree",
                                "eve/",
                                "key/eve/",
                                "key/shared/",
                                "session/",
                                "query/eve",
                                "transaction/eve/",
                                "consumer-group/eve"),
                "ann", List.of("service/ann", "topic/shared", "key/ann/", "key/shared/", "session/"),
                "sessionless", List.of("key/eve/"),
                "agent", List.of("node/db-"));
        try (Althing althing = cluster.connect()) {
            var access = althing.access();
            prefixes.forEach((user, granted) -> {
                access.addUser(user, "p").await();
                access.addRole(user).await();
                access.grantRole(user, user).await();
                granted.forEach(
                        prefix -> access.grant(user, new Permission(Permission.Kind.READWRITE, Keys.prefix(prefix)))
                                .await());
            });
            access.enable().await();
        }
        for (String user : prefixes.keySet()) {
            String login = call("", "/v3/auth/authenticate", "{'name': '" + user + "', 'password': 'p'}");
            TOKENS.put(user, field(login, "token"));
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
        target.stop(0);
    }

    private static HttpServer listen(String address) throws IOException {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral(address), 0), 0);
        server.createContext("/", exchange -> {
            CALLED.add(exchange.getRequestURI().getPath());
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        server.start();
        return server;
    }

    private static String url(HttpServer server) {
        return "http://" + server.getAddress().getHostString() + ":"
                + server.getAddress().getPort();
    }

    /// Returns the status and the body. Single quotes stand for double ones.
    private static String send(HttpRequest.Builder request, String method, String json) throws Exception {
        var body = HttpRequest.BodyPublishers.ofString(json.replace('\'', '"'));
        var response = HTTP.send(request.method(method, body).build(), HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    private static String call(String user, String path, String json) throws Exception {
        var request = HttpRequest.newBuilder(
                cluster.endpoint(0).resolve(path.startsWith("/") ? path : "/althing/v1/" + path));
        return send(user.isEmpty() ? request : request.header("Authorization", TOKENS.get(user)), "POST", json);
    }

    private static HttpRequest.Builder consul(String user, String path) {
        var uri = URI.create("http://127.0.0.1:" + cluster.protocolPort(0, "consul") + path);
        var request = HttpRequest.newBuilder(uri);
        return user.isEmpty() ? request : request.header("X-Consul-Token", TOKENS.get(user));
    }

    private static String field(String response, String name) {
        assertThat(response).startsWith("200");
        return JsonParser.parseString(response.substring(4))
                .getAsJsonObject()
                .get(name)
                .getAsString();
    }

    private static String namespace(String cluster, String name) {
        return "'namespace': {'organisation': 'o', 'application': 'a', 'environment': 'e', "
                + "'cluster': '%s', 'name': '%s'}".formatted(cluster, name);
    }

    @Test
    void aZoneOrTheDefaultClusterGivesNoFileThatTheUserMayNotRead() throws Exception {
        for (String owner : List.of("prod", "default")) {
            String publish = "{'configs': [{" + namespace(owner, owner) + ", 'file': {'text': 'password=secret'}}]}";
            assertThat(call("root", "configs/publish", publish)).startsWith("200");
            String get = "{" + namespace("dev", owner) + ", 'client': {'zone': 'prod'}}";

            assertThat(call("root", "configs/get", get)).contains("secret");
            assertThat(call("eve", "configs/get", get))
                    .startsWith("403")
                    .contains("needs READ for config/o/a/e/" + owner)
                    .doesNotContain("secret");
        }
    }

    @Test
    void anInstanceIsNotAttachedToTheLeaseOfAnotherUser() throws Exception {
        String lease = field(call("ann", "/v3/lease/grant", "{'TTL': 600}"), "ID");
        String register = "{'instance': {'id': {'name': 'i'}, 'service': '%s', 'host': 'h'}, 'lease': '" + lease + "'}";

        assertThat(call("eve", "services/register", register.formatted("eve"))).doesNotStartWith("200");
        assertThat(call(
                        "eve",
                        "locks/acquire",
                        "{'session': '" + lease + "', 'owner': 'o', 'resources': [{'name': 'eve/l'}]}"))
                .contains("session");
        assertThat(call("eve", "/v3/lease/revoke", "{'ID': '" + lease + "'}")).startsWith("403");
        assertThat(call("eve", "/v3/lease/leases", "{}")).startsWith("200").doesNotContain(lease);
        assertThat(call("ann", "services/register", register.formatted("ann"))).startsWith("200");
    }

    @Test
    void theNameOfAProducerHidesNoMessageOfAnotherUser() throws Exception {
        assertThat(call("root", "messaging/save-topic", "{'topic': {'name': 'shared'}}"))
                .startsWith("200");
        String publish = "{'topic': 'shared', 'messages': [{'body': 'eA=='}], 'producer': 'order-2/send'}";

        for (String user : List.of("eve", "ann", "root")) {
            assertThat(call(user, "messaging/publish", publish))
                    .contains("positions")
                    .doesNotContain("repeated");
        }
        // The repeat gets the response to ann's own request, whose message was the second.
        assertThat(call("ann", "messaging/publish", publish)).contains("\"offset\":\"1\"", "\"repeated\":true");
    }

    @Test
    void consulsKeysShowNoFolderAndNoSessionOfOthers() throws Exception {
        send(consul("root", "/v1/catalog/register"), "PUT", "{'Node': 'closed-host', 'Address': '10.0.0.9'}");
        String session = send(
                        consul("root", "/v1/session/create"),
                        "PUT",
                        "{'Name': 'closed-job', 'Node': 'closed-host', 'NodeChecks': []}")
                .split("\"", -1)[3];
        send(consul("root", "/v1/kv/eve/lock?acquire=" + session), "PUT", "x");
        assertThat(call("root", "consul-keys/put", "{'key': 'closed/key'}")).startsWith("200");

        assertThat(call("root", "consul-keys/get", "{'key': 'eve/lock'}")).contains("closed-job", "closed-host");
        assertThat(call("sessionless", "consul-keys/get", "{'key': 'eve/lock'}"))
                .contains(session)
                .doesNotContain("closed");
        assertThat(call("eve", "consul-keys/list", "{'separator': '/'}"))
                .contains("eve/")
                .doesNotContain("closed");
        assertThat(call("eve", "consul-keys/delete", "{'prefix': true}")).startsWith("403");
    }

    @Test
    void theNativeApiKeepsToAclsAndShowsNoHash() throws Exception {
        String hash = "{'permissions': 31, 'scheme': 'digest', 'id': 'bob:HASH'}";
        String create = "{'operations': [{'create': {'path': '/tree', 'acl': [" + hash
                + ", {'permissions': 1, 'scheme': 'world', 'id': 'anyone'}]}},"
                + " {'create': {'path': '/tree/closed', 'acl': [" + hash + "]}}]}";
        assertThat(call("root", "znodes/write", create)).startsWith("200");

        assertThat(call("root", "znodes/get", "{'path': '/tree/closed'}")).contains("bob:HASH");
        assertThat(call("eve", "znodes/get", "{'path': '/tree'}")).contains("bob:x");
        assertThat(call("eve", "znodes/get", "{'path': '/tree/closed'}")).startsWith("403");
        assertThat(call("eve", "znodes/list", "{'path': '/tree'}"))
                .startsWith("200")
                .doesNotContain("closed");
        assertThat(call("eve", "znodes/write", "{'operations': [{'set': {'path': '/tree', 'version': -1}}]}"))
                .startsWith("403");
    }

    @Test
    void onlyItsOwnAgentOrAUserOfItsNodeGivesAnAgentACheck() throws Exception {
        send(consul("root", "/v1/catalog/register"), "PUT", "{'Node': 'db-host', 'Address': '10.0.0.1'}");
        String path = "/v1/agent/service/register?agent-node=db-host";
        String target = "{'HTTP': 'http://127.0.0.1:9200/secret', 'Interval': '1s'}";
        String service = "{'Name': 'eve', 'Check': " + target + "}";
        String inTransaction =
                "[{'Service': {'Verb': 'set', 'Node': 'db-host', 'Service': {'ID': 'eve', 'Service': 'eve'}}},"
                        + " {'Check': {'Verb': 'set', 'Check': {'Node': 'db-host', 'CheckID': 'c', 'ServiceID': 'eve',"
                        + " 'Definition': " + target + "}}}]";

        assertThat(send(consul("eve", path), "PUT", service)).startsWith("403").contains("node/db-host");
        assertThat(send(consul("eve", "/v1/txn"), "PUT", inTransaction))
                .startsWith("403")
                .contains("node/db-host");
        var throughAgent = consul("eve", path).header("X-Althing-Agent-Token", TOKENS.get("agent"));
        assertThat(send(throughAgent, "PUT", service)).startsWith("200");

        String update = "/v1/agent/check/update/service:eve?agent-node=db-host";
        assertThat(send(consul("agent", update), "PUT", "{'Status': 'passing'}"))
                .startsWith("200");
        assertThat(send(consul("eve", update), "PUT", "{'Status': 'critical'}")).startsWith("403");
    }

    @Test
    void anAliasShowsOnlyAServiceThatItsUserMayRead() throws Exception {
        String register = "/v1/agent/service/register";
        send(consul("root", register), "PUT", "{'Name': 'hidden'}");
        send(consul("eve", register), "PUT", "{'Name': 'eve-own'}");
        send(consul("eve", register), "PUT", "{'Name': 'eve-spy', 'Check': {'AliasService': 'hidden'}}");
        send(consul("eve", register), "PUT", "{'Name': 'eve-twin', 'Check': {'AliasService': 'eve-own'}}");

        Waiting.until(() ->
                checks("eve-twin").contains("passing") && checks("eve-spy").contains("The health of"));
        assertThat(checks("eve-spy")).contains("critical", "may not be read");
    }

    private static String checks(String service) {
        return get("eve", "/v1/health/checks/" + service).body();
    }

    private static HttpResponse<String> get(String user, String path) {
        return HTTP.sendAsync(consul(user, path).build(), HttpResponse.BodyHandlers.ofString())
                .join();
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs a second loopback address, which only agents may check")
    void anAgentDoesNotRunTheChecksThatTheNativeApiPutsOnItsNode() throws Exception {
        HttpServer local = listen("127.0.0.2");
        send(consul("root", "/v1/catalog/register"), "PUT", "{'Node': 'app-host', 'Address': '10.0.0.2'}");
        String instance = "{'instance': {'id': {'node': 'app-host', 'name': 'i'}, 'service': 'eve-native'},"
                + " 'checks': [{'target': '" + url(local) + "/of-eve', 'interval_millis': 1000}]}";
        put("root", "/v1/agent/service/register?agent-node=app-host", "{'ID': 'i', 'Name': 'eve-native'}");
        assertThat(call("eve", "services/register", instance)).startsWith("200");
        String own = "{'Name': 'own', 'HTTP': '" + url(local) + "/of-agent', 'Interval': '1s'}";
        assertThat(send(consul("root", "/v1/agent/check/register?agent-node=app-host"), "PUT", own))
                .startsWith("200");
        var flags = List.of(
                "--server=http://127.0.0.1:" + cluster.protocolPort(0, "consul"),
                "--node=app-host",
                "--token=" + TOKENS.get("root"),
                "--gossip=127.0.0.1:0",
                "--http=127.0.0.1:0",
                "--dns=127.0.0.1:0",
                "--data-dir=" + directory.resolve("agent"));
        try (var _ = AgentProcess.start(flags, Map.of())) {
            Waiting.until(() -> Collections.frequency(CALLED, "/of-agent") >= 3);
        } finally {
            local.stop(0);
        }
        assertThat(CALLED).doesNotContain("/of-eve");
    }

    /// A firewall keeps eve from the port, and lets the members through.
    @Test
    void checksAndTransactionsDoNotActAsTheAnonymousUser() throws Exception {
        call("root", "/v3/kv/put", "{'key': 'b3Blbg==', 'value': 'c2VjcmV0'}");
        call("root", "/v3/auth/user/add", "{'name': 'anonymous@etcd', 'options': {'no_password': true}}");
        call("root", "/v3/auth/user/grant", "{'user': 'anonymous@etcd', 'role': 'root'}");
        try {
            String range = cluster.endpoint(0).resolve("/v3/kv/range").toString();
            String query = "{\"key\": \"b3Blbg==\"}";
            assertThat(call("", "/v3/kv/range", query)).contains("c2VjcmV0");
            String register = "{'Name': 'eve-deputy', 'Checks': [{'HTTP': '%s', 'Method': 'POST', 'Body': %s,"
                    + " 'Interval': '1s'}, {'HTTP': '%s', 'Interval': '1s'}]}";
            send(
                    consul("eve", "/v1/agent/service/register"),
                    "PUT",
                    register.formatted(
                            range, new JsonPrimitive(query), cluster.endpoint(0).resolve("/health")));
            String input = Base64.getEncoder().encodeToString(query.getBytes(StandardCharsets.UTF_8));
            assertThat(begin("eve", "deputy", "read", range, input)).startsWith("200");

            Waiting.until(() -> checks("eve-deputy").split("Output: ", -1).length == 3);
            Waiting.until(() -> transaction("eve", "deputy").contains("HTTP "));
            assertThat(checks("eve-deputy") + transaction("eve", "deputy"))
                    .contains("/v3/kv/range: 403", "/health: 200", "HTTP 403")
                    .doesNotContain("c2VjcmV0");
        } finally {
            call("root", "/v3/auth/user/delete", "{'name': 'anonymous@etcd'}");
        }
    }

    /// Begins a saga of one step, whose application has the name of the user.
    private static String begin(String user, String id, String branch, String target, String input) throws Exception {
        String saga = "{'id': '%s', 'kind': 'SAGA', 'application': '%s',"
                + " 'branches': [{'name': '%s', 'forward': {'target': '%s'}, 'input': '%s'}]}";
        return call(user, "transactions/begin", saga.formatted(id, user, branch, target, input));
    }

    private static String transaction(String user, String id) {
        try {
            return call(user, "transactions/get", "{'id': '" + id + "'}");
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aTransactionHidesNoMessageOfAnotherOne() throws Exception {
        call("root", "messaging/save-topic", "{'topic': {'name': 'shared-own', 'queues': 1}}");
        call("root", "messaging/save-topic", "{'topic': {'name': 'orders', 'queues': 1}}");
        assertThat(begin("eve", "orders", "2/send", "topic:shared-own", "ZXZl")).startsWith("200");
        Waiting.until(() -> transaction("eve", "orders").contains("COMMITTED"));
        assertThat(begin("root", "orders/2", "send", "topic:orders", "cGFpZA=="))
                .startsWith("200");
        Waiting.until(() -> transaction("root", "orders/2").contains("COMMITTED"));

        assertThat(call("root", "messaging/fetch", "{'topic': 'orders'}")).contains("cGFpZA==");
    }

    @Test
    void topicsAndGroupsDoNotNameThoseOfOthers() throws Exception {
        for (String topic : List.of("shared-listed", "payroll")) {
            call("root", "messaging/save-topic", "{'topic': {'name': '" + topic + "'}}");
            for (String group : List.of("eve", "auditors")) {
                assertThat(call("root", "messaging/take", "{'topic': '" + topic + "', 'group': '" + group + "'}"))
                        .startsWith("200");
            }
        }
        assertThat(call("eve", "messaging/list-topics", "{}"))
                .contains("\"eve\"")
                .doesNotContain("auditors");
        assertThat(call("eve", "messaging/list-groups", "{}"))
                .contains("shared-listed")
                .doesNotContain("payroll");
    }

    /// With the index of a prefix, a client could find all names letter by letter.
    @Test
    void consulsHeadersAreTheSameWhetherOrNotAForbiddenNameExists() throws Exception {
        send(consul("root", "/v1/kv/vault/key"), "PUT", "1");
        send(consul("root", "/v1/agent/service/register"), "PUT", "{'Name': 'vault'}");
        send(consul("root", "/v1/agent/service/register"), "PUT", "{'Name': 'later'}");
        for (String user : List.of("", "eve")) {
            for (String path : List.of("/v1/kv/%s?keys", "/v1/kv/%s?recurse", "/v1/health/service/%s")) {
                assertThat(headers(user, path.formatted("vault")))
                        .as(path)
                        .isEqualTo(headers(user, path.formatted("vaulx")));
            }
        }
        String index = get("root", "/v1/kv/vault/key")
                .headers()
                .firstValue("X-Consul-Index")
                .orElseThrow();
        var probe = consul("eve", "/v1/kv/vault/key?wait=10m&index=" + index).timeout(Duration.ofSeconds(30));
        assertThat(send(probe, "GET", "")).startsWith("403");
    }

    private static List<Object> headers(String user, String path) {
        var response = get(user, path);
        return List.of(
                response.statusCode(),
                response.headers().allValues("X-Consul-Index"),
                response.headers().allValues("X-Consul-Results-Filtered-By-ACLs"));
    }

    @Test
    void onlyAClientThatIsAdmittedOrHasATokenReachesAnotherDatacenter() {
        assertThat(get("", "/v1/kv/anonymous?dc=dc2").statusCode()).isEqualTo(403);
        assertThat(get("", "/v1/kv/user?dc=dc2&token=of-dc2").statusCode()).isEqualTo(200);
        assertThat(CALLED).contains("/v1/kv/user").doesNotContain("/v1/kv/anonymous");
    }

    private static long storedBytes(String user) {
        return cluster.member(0).store().account(User.account(user)).storedBytes;
    }

    @Test
    void theMessageOfATransactionCountsForItsUser() throws Exception {
        call("root", "messaging/save-topic", "{'topic': {'name': 'shared-counted'}}");
        long before = storedBytes("eve");

        begin(
                "eve",
                "counted",
                "send",
                "topic:shared-counted",
                Base64.getEncoder().encodeToString(new byte[60_000]));
        Waiting.until(() -> transaction("eve", "counted").contains("COMMITTED"));

        assertThat(storedBytes("eve") - before).as("the input and the message").isGreaterThan(120_000);
    }

    @Test
    void theAnswerOfAParticipantCountsForTheUserOfTheTransaction() throws Exception {
        target.createContext("/large", exchange -> {
            exchange.sendResponseHeaders(200, 30_000);
            exchange.getResponseBody().write(new byte[30_000]);
            exchange.close();
        });
        long before = storedBytes("eve");

        begin("eve", "answered", "ask", url(target) + "/large", "");
        Waiting.until(() -> transaction("eve", "answered").contains("COMMITTED"));

        assertThat(storedBytes("eve") - before).isGreaterThan(30_000);
    }

    private static String put(String user, String path, String json) throws Exception {
        return send(consul(user, path), "PUT", json);
    }

    @Test
    void theSessionOfAnotherUserHasTheRulesOfALease() throws Exception {
        String session = field(put("ann", "/v1/session/create", "{'LockDelay': '0s'}"), "ID");
        String lock = "[{'KV': {'Verb': 'lock', 'Key': 'eve/lock', 'Session': '" + session + "'}}]";
        String query = "{'Name': 'eve', 'Session': '" + session + "', 'Service': {'Service': 'eve'}}";

        assertThat(put("eve", "/v1/kv/eve/lock?acquire=" + session, ""))
                .startsWith("403")
                .contains("another user");
        assertThat(put("eve", "/v1/txn", lock)).startsWith("409").contains("another user");
        assertThat(send(consul("eve", "/v1/query"), "POST", query)).startsWith("403");

        assertThat(put("ann", "/v1/kv/shared/one?acquire=" + session, "")).startsWith("200 true");
        assertThat(put("eve", "/v1/kv/shared/two?acquire=" + session, ""))
                .as("she may write all that it holds")
                .startsWith("200 true");
        assertThat(put("ann", "/v1/kv/ann/lock?acquire=" + session, "")).startsWith("200 true");
        assertThat(put("eve", "/v1/kv/shared/one?release=" + session, "")).startsWith("403");
        assertThat(put("eve", "/v1/session/destroy/" + session, "")).startsWith("403");

        assertThat(put("ann", "/v1/kv/shared/one?release=" + session, "")).startsWith("200 true");
        assertThat(put("ann", "/v1/session/destroy/" + session, "")).startsWith("200 true");
    }

    @Test
    void aNewInstanceNeedsItsNodeOrTheAgentOfThatNode() throws Exception {
        String check =
                "{'CheckID': 'disk', 'Name': 'disk', 'Status': 'warning', 'Output': 'secret', 'Notes': 'secret'}";
        put("root", "/v1/catalog/register", "{'Node': 'db-two', 'Address': '10.0.0.3', 'Check': " + check + "}");
        String catalog = "{'Node': 'db-two', 'SkipNodeUpdate': true, 'Service': {'Service': 'eve-guest'}}";
        String transaction =
                "[{'Service': {'Verb': 'set', 'Node': 'db-two', 'Service': {'ID': 'g', 'Service': 'eve-guest'}}}]";
        String instance = "{'instance': {'id': {'node': '%s', 'name': 'g'}, 'service': 'eve-guest'}}";
        String atAgent = "/v1/agent/service/register?agent-node=db-two";
        var atOtherAgent = consul("eve", "/v1/catalog/register?agent-node=db-host")
                .header("X-Althing-Agent-Token", TOKENS.get("agent"));

        assertThat(List.of(
                        put("eve", "/v1/catalog/register", catalog),
                        put("eve", "/v1/txn", transaction),
                        put("eve", atAgent, "{'Name': 'eve-guest'}"),
                        send(atOtherAgent, "PUT", catalog),
                        call("eve", "services/register", instance.formatted("db-two"))))
                .allSatisfy(response -> assertThat(response).startsWith("403").contains("node/db-two"));
        assertThat(call("eve", "services/register", instance.formatted("sdk-ann")))
                .startsWith("403");

        var throughAgent = consul("eve", atAgent).header("X-Althing-Agent-Token", TOKENS.get("agent"));
        assertThat(send(throughAgent, "PUT", "{'Name': 'eve-guest'}")).startsWith("200");
        assertThat(get("eve", "/v1/health/service/eve-guest").body())
                .contains("warning")
                .doesNotContain("secret");
        assertThat(call("eve", "services/instances", "{'service': 'eve-guest'}"))
                .contains("disk")
                .doesNotContain("secret");
        assertThat(get("root", "/v1/health/service/eve-guest").body()).contains("secret");
    }

    @Test
    void aProxyNeedsThePermissionForItsDestinationInEveryProtocol() throws Exception {
        String proxy =
                "{'Name': 'eve-proxy', 'Kind': 'connect-proxy', 'Port': 1, 'Proxy': {'DestinationServiceName': '%s'}}";
        var label = new JsonPrimitive("{\"Proxy\": {\"DestinationServiceName\": \"ann\"}}");
        String instance =
                "{'instance': {'id': {'name': 'p'}, 'service': 'eve-proxy', 'host': 'h', 'labels': {'consul.fields': "
                        + label + "}}}";

        assertThat(List.of(
                        put("eve", "/v1/agent/service/register", proxy.formatted("ann")),
                        call("eve", "services/register", instance)))
                .allSatisfy(response -> assertThat(response).startsWith("403").contains("service/ann"));

        assertThat(put("eve", "/v1/agent/service/register", proxy.formatted("eve")))
                .startsWith("200");
        assertThat(get("root", "/v1/health/connect/eve").body()).contains("eve-proxy");
    }
}
