package io.althing.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.althing.client.admin.Permission;
import io.althing.client.kv.Keys;
import io.althing.testkit.TestCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// The user eve asks for something that she may ask for, in order to reach what is not hers.
class NarrowUserTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final Map<String, String> TOKENS = new HashMap<>();
    private static TestCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster =
                TestCluster.start(1, "--protocols=consul", "--consul-listen-urls=tcp://127.0.0.1:0", "--bcrypt-cost=4");
        var prefixes = Map.of(
                "root", List.<String>of(),
                "eve", List.of("config/o/a/e/dev/", "service/eve", "topic/shared", "/tree", "eve/"),
                "ann", List.of("service/ann", "topic/shared"),
                "agent", List.of("node/db-host"));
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
        return HttpRequest.newBuilder(uri).header("X-Consul-Token", TOKENS.get(user));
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
            assertThat(call(user, "messaging/publish", publish)).contains("positions");
        }
        assertThat(call("ann", "messaging/publish", publish)).doesNotContain("positions");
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
        return HTTP.sendAsync(
                        consul("eve", "/v1/health/checks/" + service).build(), HttpResponse.BodyHandlers.ofString())
                .join()
                .body();
    }
}
