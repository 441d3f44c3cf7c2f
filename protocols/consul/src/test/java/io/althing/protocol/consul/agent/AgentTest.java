package io.althing.protocol.consul.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.MemberCheck;
import io.althing.platform.feature.Features;
import io.althing.protocol.consul.ConsulFixture;
import io.althing.protocol.consul.http.JsonFields;
import io.althing.protocol.consul.json.CheckJson;
import io.althing.store.cluster.AuditRecord;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.MembershipChange;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AgentTest {
    private static final ConsulFixture CONSUL = new ConsulFixture();

    @AfterAll
    static void close() {
        CONSUL.close();
    }

    @BeforeEach
    void removeServices() throws Exception {
        for (String id : CONSUL.json("/v1/agent/services").getAsJsonObject().keySet()) {
            CONSUL.put("/v1/agent/service/deregister/" + id, "");
        }
    }

    private static void register(String body) throws Exception {
        HttpResponse<String> response = CONSUL.put("/v1/agent/service/register", body);
        assertThat(response.body()).isEmpty();
        assertThat(response.statusCode()).isEqualTo(200);
    }

    private static JsonObject check(String id) throws Exception {
        return CONSUL.json("/v1/agent/checks").getAsJsonObject().getAsJsonObject(id);
    }

    /// Registers a check as the agent of a node does, and reads it as that agent does.
    private static CheckDefinition throughAgent(String node, String check) throws Exception {
        CONSUL.put("/v1/catalog/register", "{\"Node\": \"" + node + "\", \"Address\": \"10.0.0.1\"}");
        assertThat(CONSUL.put("/v1/agent/check/register?agent-node=" + node, check)
                        .body())
                .isEmpty();
        var listed = CONSUL.json("/v1/health/node/" + node).getAsJsonArray().get(0);
        CONSUL.put("/v1/catalog/deregister", "{\"Node\": \"" + node + "\"}");
        assertThat(listed.toString()).doesNotContain("secret");
        return CheckJson.parseForCatalog(JsonFields.of(JsonFields.parse(listed.toString()), ""), node)
                .definition();
    }

    @Test
    void agentsLearnHowManyResultsChangeTheHealth() throws Exception {
        CheckDefinition read = throughAgent("counts", """
            {"Name": "port", "TCP": "localhost:80", "Interval": "1s",
             "SuccessBeforePassing": 2, "FailuresBeforeWarning": 1, "FailuresBeforeCritical": 3}\
            """);
        assertThat(List.of(read.successesBeforePassing(), read.failuresBeforeWarning(), read.failuresBeforeCritical()))
                .containsExactly(2, 1, 3);
    }

    @Test
    void theRegistryHasTheScriptCheckOfAnAgentWithoutItsCommand() throws Exception {
        CheckDefinition read =
                throughAgent("scripts", "{\"Name\": \"db\", \"Args\": [\"ping\", \"secret\"], \"Interval\": \"5s\"}");
        assertThat(read.kind()).isEqualTo(CheckKind.SCRIPT);
        assertThat(read.target()).isEqualTo("db");
        assertThat(read.interval()).hasSeconds(5);
        assertThat(read.timeout()).hasSeconds(30);
        assertThat(read.agent()).isEqualTo("scripts");
    }

    /// In Consul only agents remove instances, and only for their own checks.
    @Test
    void aCriticalCheckOfTheCatalogRemovesNoInstance() throws Exception {
        CONSUL.put("/v1/catalog/register", """
                {"Node": "external", "Address": "10.0.0.9", "Service": {"Service": "db"},
                 "Check": {"CheckID": "port", "ServiceID": "db", "Status": "critical",
                           "Definition": {"TCP": "db:1", "Interval": "5s",
                                          "DeregisterCriticalServiceAfter": "30s"}}}""");

        var view = new RegistryView(CONSUL.member.store().keys(RegistryModule.NUMBER));
        assertThat(view.check(new CheckId("external", "port"))
                        .value()
                        .definition()
                        .deregisterAfter())
                .isZero();
        assertThat(CONSUL.get("/v1/health/node/external").body())
                .contains("\"DeregisterCriticalServiceAfter\":\"30s\"");
        CONSUL.put("/v1/catalog/deregister", "{\"Node\": \"external\"}");
    }

    @Test
    void aServiceIsFoundWhileItsCheckPasses() throws Exception {
        register("""
                {"ID": "web1", "Name": "web", "Port": 80, "Tags": ["v1"], "Meta": {"zone": "a"},
                 "Check": {"TTL": "15s"}}""");
        assertThat(CONSUL.json("/v1/health/service/web?passing").getAsJsonArray())
                .isEmpty();
        assertThat(check("service:web1").get("Status").getAsString()).isEqualTo("critical");
        assertThat(CONSUL.put("/v1/agent/check/pass/service:web1?note=fine", "").statusCode())
                .isEqualTo(200);
        JsonObject entry = CONSUL.json("/v1/health/service/web?passing&tag=v1&filter=Service.Meta.zone==a")
                .getAsJsonArray()
                .get(0)
                .getAsJsonObject();
        assertThat(entry.getAsJsonObject("Service").get("ID").getAsString()).isEqualTo("web1");
        assertThat(entry.getAsJsonObject("Node").get("Node").getAsString()).isEqualTo("solo");
        assertThat(entry.getAsJsonArray("Checks")).hasSize(2);
        assertThat(CONSUL.json("/v1/health/service/web?tag=v2").getAsJsonArray())
                .isEmpty();
    }

    /// A client of another protocol can set any label.
    @Test
    void aStrangeLabelHidesNoInstance() throws Exception {
        var labels = new TreeMap<>(Map.of("consul.fields", "{"));
        var instance = new Instance(
                new InstanceId("solo", "web1"), "web", "", 80, List.of(), labels, new TreeMap<>(), 1, 1, false);
        var registered = new CompletableFuture<Object>();
        CONSUL.member.write(
                RegistryRequest.of(
                                new RegistryOperation.PutInstance(instance, InstanceState.UP, 0, RegistryOperation.ANY))
                        .command(),
                registered::complete);
        registered.get(10, TimeUnit.SECONDS);
        assertThat(CONSUL.json("/v1/health/service/web").getAsJsonArray()).hasSize(1);
    }

    @Test
    void aHeartbeatThatChangesNothingWritesNothing() throws Exception {
        register("{\"Name\": \"web\", \"Check\": {\"TTL\": \"15s\"}}");
        CONSUL.put("/v1/agent/check/pass/service:web", "");
        long logged = CONSUL.member.logged.get();
        CONSUL.put("/v1/agent/check/pass/service:web", "");
        register("{\"Name\": \"web\", \"Check\": {\"TTL\": \"15s\"}}");
        assertThat(check("service:web").get("Status").getAsString()).isEqualTo("passing");
        assertThat(CONSUL.member.logged.get()).isEqualTo(logged);
    }

    @Test
    void theDrainOfAnOperatorHoldsUntilMaintenanceIsTurnedOff() throws Exception {
        register("{\"Name\": \"web\"}");
        var drain = new RegistryOperation.OverrideState(new InstanceId("solo", "web"), InstanceState.DRAINING);
        var drained = new CompletableFuture<Object>();
        CONSUL.member.write(RegistryRequest.of(drain).command(), drained::complete);
        drained.get(10, TimeUnit.SECONDS);

        register("{\"Name\": \"web\", \"Port\": 81}");
        assertThat(CONSUL.json("/v1/health/service/web?passing").getAsJsonArray())
                .isEmpty();

        CONSUL.put("/v1/agent/service/maintenance/web?enable=false", "");
        assertThat(CONSUL.json("/v1/health/service/web?passing").getAsJsonArray())
                .hasSize(1);
    }

    @Test
    void aHeartbeatCanGoToAnotherMemberWhileItsOwnIsDown() throws Exception {
        var joined = new CompletableFuture<Object>();
        var modules = Features.stateMachines().numbers();
        CONSUL.member.write(
                new MembershipChange.Publish(
                        9,
                        "other",
                        List.of("http://other:1"),
                        List.of(),
                        "directory",
                        FeatureLevel.NEWEST,
                        modules,
                        AuditRecord.RETENTION_MILLIS_DEFAULT),
                joined::complete);
        joined.get(10, TimeUnit.SECONDS);
        CONSUL.put("/v1/catalog/register", """
                {"Node": "other", "Address": "10.0.0.9", "Service": {"Service": "api"},
                 "Check": {"CheckID": "service:api", "ServiceID": "api", "Status": "critical"}}""");
        assertThat(CONSUL.put("/v1/agent/check/pass/service:api", "").statusCode())
                .isEqualTo(200);
        assertThat(CONSUL.json("/v1/health/service/api?passing").getAsJsonArray())
                .hasSize(1);
        assertThat(CONSUL.put("/v1/agent/service/deregister/api", "").statusCode())
                .isEqualTo(404);
        CONSUL.put("/v1/catalog/deregister", "{\"Node\": \"other\"}");
    }

    @Test
    void aFailedMemberThatLeftTheClusterLeavesTheCatalogWithItsServices() throws Exception {
        CONSUL.put("/v1/catalog/register", """
                {"Node": "removed", "Address": "10.0.0.9", "Service": {"Service": "consul"}}""");
        assertThat(CONSUL.json("/v1/catalog/service/consul").getAsJsonArray()).hasSize(2);
        for (String address : new String[] {"", "10.0.0.7"}) {
            CONSUL.put("/v1/catalog/register", """
                    {"Node": "removed", "Address": "10.0.0.9",
                     "Service": {"Service": "left", "ID": "left%s", "Address": "%s"},
                     "Check": {"Name": "ok%s", "ServiceID": "left%s", "Status": "passing"}}""".replace("%s", address));
        }
        assertThat(CONSUL.json("/v1/health/service/left?passing").getAsJsonArray())
                .hasSize(2);
        Check check = MemberCheck.passing("removed");
        var failed = RegistryRequest.of(
                new RegistryOperation.PutCheck(check, RegistryOperation.ANY),
                new RegistryOperation.ReportHealth(check.id(), Health.CRITICAL, ""));
        String index = CONSUL.get("/v1/catalog/nodes")
                .headers()
                .firstValue("X-Consul-Index")
                .orElseThrow();

        CONSUL.member.write(failed.command(), _ -> {});

        assertThat(CONSUL.get("/v1/catalog/nodes?wait=30s&index=" + index).body())
                .doesNotContain("removed");
        assertThat(CONSUL.json("/v1/health/service/left").getAsJsonArray()).isEmpty();
        assertThat(CONSUL.get("/v1/health/state/any").body()).doesNotContain("removed");
    }

    @Test
    void aClientWaitsForTheNextChangeOfAService() throws Exception {
        register("{\"Name\": \"web\", \"Check\": {\"TTL\": \"15s\"}}");
        String index = CONSUL.get("/v1/health/service/web")
                .headers()
                .firstValue("X-Consul-Index")
                .orElseThrow();
        CompletableFuture<HttpResponse<String>> waiting =
                CONSUL.getLater("/v1/health/service/web?passing&wait=1m&index=" + index);
        register("{\"Name\": \"other\"}");
        assertThat(waiting).isNotDone();
        CONSUL.put("/v1/agent/check/pass/service:web", "");
        HttpResponse<String> response = waiting.get(10, TimeUnit.SECONDS);
        assertThat(response.body()).contains("\"Service\":\"web\"");
        assertThat(Long.parseLong(
                        response.headers().firstValue("X-Consul-Index").orElseThrow()))
                .isGreaterThan(Long.parseLong(index));
    }

    @Test
    void anUnchangedResultHasTheSameIndexAfterTheTimeout() throws Exception {
        register("{\"Name\": \"web\"}");
        String index = CONSUL.get("/v1/health/service/web")
                .headers()
                .firstValue("X-Consul-Index")
                .orElseThrow();
        HttpResponse<String> response = CONSUL.get("/v1/health/service/web?wait=10ms&index=" + index);
        assertThat(response.headers().firstValue("X-Consul-Index")).contains(index);
        HttpResponse<String> fromTheFuture = CONSUL.get("/v1/health/service/web?wait=1m&index=999999999");
        assertThat(fromTheFuture.headers().firstValue("X-Consul-Index")).contains(index);
    }

    @Test
    void clientsOfOneServiceAreComparedByItsHash() throws Exception {
        register("{\"Name\": \"web\", \"Port\": 80}");
        HttpResponse<String> first = CONSUL.get("/v1/agent/service/web");
        String hash = first.headers().firstValue("X-Consul-ContentHash").orElseThrow();
        var waiting = CONSUL.getLater("/v1/agent/service/web?wait=1m&hash=" + hash);
        register("{\"Name\": \"web\", \"Port\": 81}");
        assertThat(waiting.get(10, TimeUnit.SECONDS).body()).contains("\"Port\":81");
    }

    @Test
    void maintenanceTakesAServiceOut() throws Exception {
        register("{\"Name\": \"web\"}");
        CONSUL.put("/v1/agent/service/maintenance/web?enable=true&reason=broken", "");
        assertThat(CONSUL.json("/v1/health/service/web?passing").getAsJsonArray())
                .isEmpty();
        assertThat(CONSUL.get("/v1/agent/health/service/id/web").statusCode()).isEqualTo(503);
        assertThat(check("_service_maintenance:web").get("Notes").getAsString()).isEqualTo("broken");
        CONSUL.put("/v1/agent/service/maintenance/web?enable=false", "");
        assertThat(CONSUL.get("/v1/agent/health/service/name/web").statusCode()).isEqualTo(200);
        assertThat(CONSUL.put("/v1/agent/service/maintenance/none?enable=true", "")
                        .statusCode())
                .isEqualTo(404);
    }

    @Test
    void checksThatARegistrationDoesNotNameAreReplaced() throws Exception {
        register("{\"Name\": \"web\", \"Checks\": [{\"TTL\": \"15s\"}, {\"TTL\": \"30s\"}]}");
        assertThat(check("service:web:2")).isNotNull();
        HttpResponse<String> response = CONSUL.put(
                "/v1/agent/service/register?replace-existing-checks=true", "{\"Name\": \"web\", \"Checks\": []}");
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(CONSUL.json("/v1/agent/checks").getAsJsonObject().keySet()).isEmpty();
    }

    @Test
    void wrongRegistrationsAreRefusedWithAReason() throws Exception {
        String[][] wrong = {
            {"", "the body must be a JSON object"},
            {"{", "not valid JSON"},
            {"[]", "the body must be a JSON object"},
            {"{\"ID\": \"web\"}", "Missing service name"},
            {"{\"Name\": 3}", "Name must be a string"},
            {"{\"Name\": \"a\\u0000b\"}", "Invalid service name"},
            {"{\"Name\": \"web\", \"Port\": 70000}", "Invalid Port"},
            {"{\"Name\": \"web\", \"Check\": {\"TTL\": \"soon\"}}", "Check.TTL: invalid duration \"soon\""},
            {"{\"Name\": \"web\", \"Check\": {\"HTTP\": \"http://a\"}}", "Interval must be > 0"},
            {"{\"Name\": \"web\", \"Check\": {\"TTL\": \"1s\", \"Status\": \"fluffy\"}}", "Invalid check status"},
            {"{\"Name\": \"web\", \"Check\": {\"Args\": [\"sh\"], \"Interval\": \"1s\"}}", "run no programs"}
        };
        for (String[] each : wrong) {
            HttpResponse<String> response = CONSUL.put("/v1/agent/service/register", each[0]);
            assertThat(response.statusCode()).as(each[0]).isEqualTo(400);
            assertThat(response.body()).contains(each[1]);
        }
        assertThat(CONSUL.put("/v1/agent/check/pass/none", "").statusCode()).isEqualTo(404);
        assertThat(CONSUL.put("/v1/agent/service/deregister/none", "").statusCode())
                .isEqualTo(404);
    }

    @Test
    void nullInAListOrAMapIsTheEmptyValue() throws Exception {
        register("""
                {"Name": "web", "Tags": ["a", null], "Meta": {"zone": null}, "TaggedAddresses": {"lan": null},
                 "Check": {"HTTP": "http://web/", "Interval": "1h", "Header": {"A": null, "B": [null]}}}""");

        JsonObject web = CONSUL.json("/v1/agent/service/web").getAsJsonObject();
        assertThat(web.get("Tags")).hasToString("[\"a\",\"\"]");
        assertThat(web.get("Meta")).hasToString("{\"zone\":\"\"}");
        assertThat(web.get("TaggedAddresses")).hasToString("{\"lan\":{\"Address\":\"\",\"Port\":0}}");
        var view = new RegistryView(CONSUL.member.store().keys(RegistryModule.NUMBER));
        assertThat(view.checksToRun().getFirst().definition().options()).isEqualTo(Map.of("header.B", ""));
    }

    @Test
    void aMemberDescribesItselfAsAServerOfConsulDoes() throws Exception {
        assertThat(CONSUL.get("/v1/status/peers").body()).contains("\"peer:1\"");
        assertThat(CONSUL.get("/v1/catalog/service/consul").body()).contains("\"ServicePort\":1,");
        assertThat(CONSUL.get("/v1/agent/self").body()).contains("\"build\":\"1.22.0:althing\"");
        assertThat(CONSUL.get("/v1/operator/autopilot/configuration").body())
                .contains("\"CleanupDeadServers\":false", "\"LastContactThreshold\":\"100ms\"");
        assertThat(CONSUL.put("/v1/operator/autopilot/configuration", "{}").statusCode())
                .isEqualTo(501);
        assertThat(CONSUL.delete("/v1/operator/raft/peer?id=1").body()).contains("ctl member remove");
    }

    @Test
    void eachListOfChecksShowsAnInstanceThatIsDown() throws Exception {
        register("{\"Name\": \"web\"}");
        String critical = "/v1/health/state/critical";
        String index =
                CONSUL.get(critical).headers().firstValue("X-Consul-Index").orElseThrow();
        var waiting = CONSUL.getLater(critical + "?index=" + index);
        assertThat(CONSUL.get(critical + "?wait=100ms&index=" + index).body()).doesNotContain("is DOWN");

        var down = new RegistryOperation.SetState(new InstanceId("solo", "web"), InstanceState.DOWN);
        CONSUL.member.write(RegistryRequest.of(down).command(), _ -> {});

        assertThat(waiting.get(60, TimeUnit.SECONDS).body()).contains("is DOWN");
        assertThat(CONSUL.get("/v1/health/checks/web").body()).contains("is DOWN");
        assertThat(CONSUL.get("/v1/health/node/solo").body()).contains("is DOWN");
    }

    @Test
    void theServersOfAllDataCentresAreTheMembers() throws Exception {
        assertThat(CONSUL.get("/v1/agent/members?wan=1").body()).contains("\"solo.dc1\"");
    }
}
