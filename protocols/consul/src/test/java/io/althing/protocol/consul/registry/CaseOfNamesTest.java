package io.althing.protocol.consul.registry;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.althing.protocol.consul.ConsulFixture;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/// Consul's catalog ignores the case of names. The registry keeps them apart, as other protocols do.
class CaseOfNamesTest {
    private static final ConsulFixture CONSUL = new ConsulFixture();

    @AfterAll
    static void close() {
        CONSUL.close();
    }

    /// @param body JSON with single quotes
    private static String put(String path, String body) throws Exception {
        HttpResponse<String> response = CONSUL.put(path, body.replace('\'', '"'));
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    private static void register(String id, String name) throws Exception {
        put(
                "/v1/agent/service/register",
                "{'ID':'%s','Name':'%s','Tags':['V1'],'Check':{'TTL':'1h','Status':'passing'}}".formatted(id, name));
    }

    private static List<String> values(JsonElement list, String field) {
        return list.getAsJsonArray().asList().stream()
                .map(each -> each.getAsJsonObject().get(field).getAsString())
                .toList();
    }

    @Test
    void aServiceIsFoundInAnyCaseAndKeepsItsSpelling() throws Exception {
        register("o1", "Orders");
        assertThat(CONSUL.json("/v1/health/service/orders?passing&tag=v1").getAsJsonArray())
                .hasSize(1);
        register("o2", "orders");
        register("o3", "orders2");
        assertThat(values(CONSUL.json("/v1/catalog/service/ORDERS"), "ServiceName"))
                .containsExactly("Orders", "orders");
        assertThat(values(CONSUL.json("/v1/health/checks/orDers"), "ServiceID")).containsExactly("o1", "o2");
        assertThat(CONSUL.json("/v1/catalog/services").getAsJsonObject().keySet())
                .contains("Orders", "orders");
    }

    private interface Change {
        void make() throws Exception;
    }

    /// Returns the IDs that a client receives which waits while the change is made.
    private static List<String> afterWaiting(String path, Change change) throws Exception {
        String index = CONSUL.get(path).headers().firstValue("X-Consul-Index").orElseThrow();
        CompletableFuture<HttpResponse<String>> next = CONSUL.getLater(path + "?wait=5m&index=" + index);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (!CONSUL.waitingCalls().contains("althing_waiting_calls{kind=\"consul_query\"} 1")) {
            assertThat(System.nanoTime()).as("the call waits").isLessThan(deadline);
            CONSUL.get("/v1/status/leader");
        }
        change.make();
        return values(JsonParser.parseString(next.get(20, TimeUnit.SECONDS).body()), "ServiceID");
    }

    @Test
    void aWaitingClientLearnsOfEachSpellingThatComesChangesOrGoes() throws Exception {
        String path = "/v1/catalog/service/cart";
        assertThat(afterWaiting(path, () -> register("c1", "Cart"))).containsExactly("c1");
        assertThat(afterWaiting(path, () -> register("c2", "CART"))).containsExactly("c2", "c1");
        assertThat(afterWaiting(path, () -> register("c3", "Cart"))).containsExactly("c2", "c1", "c3");
        assertThat(afterWaiting(path, () -> put("/v1/agent/service/deregister/c2", "")))
                .containsExactly("c1", "c3");
    }

    @Test
    void theCatalogFindsNodesInstancesAndChecksInAnyCase() throws Exception {
        String registration = "{'Node':'%s','Address':'10.0.0.1','Service':{'ID':'%s','Service':'db','Port':%d},"
                + "'Checks':[{'CheckID':'%s','Status':'passing'},{'CheckID':'up','ServiceID':'%2$s'}]}";
        put("/v1/catalog/register", registration.formatted("Host-A", "Db-1", 1, "Disk"));
        put("/v1/catalog/register", registration.formatted("host-a", "db-1", 2, "disk"));
        assertThat(values(CONSUL.json("/v1/catalog/service/db"), "ServicePort")).containsExactly("2");
        assertThat(values(CONSUL.json("/v1/health/node/HOST-A"), "CheckID")).containsExactly("Disk", "up");
        for (String path : List.of("catalog/node", "catalog/node-services", "coordinate/node")) {
            assertThat(CONSUL.get("/v1/" + path + "/HOST-A").body()).as(path).contains("\"Host-A\"");
        }
        put("/v1/session/create", "{'Node':'host-A','NodeChecks':['DISK']}");
        assertThat(values(CONSUL.json("/v1/session/node/HOST-a"), "Node")).containsExactly("Host-A");
        assertThat(put("/v1/txn", "[{'Service':{'Verb':'get','Node':'HOST-A','Service':{'ID':'DB-1'}}}]"))
                .contains("Db-1");

        put("/v1/txn", "[{'Check':{'Verb':'delete','Check':{'Node':'HOST-A','CheckID':'DISK'}}}]");
        put("/v1/catalog/deregister", "{'Node':'HOST-A','ServiceID':'DB-1'}");
        assertThat(CONSUL.json("/v1/health/node/Host-A").getAsJsonArray()).isEmpty();
        put("/v1/catalog/deregister", "{'Node':'HOST-A'}");
        assertThat(CONSUL.json("/v1/catalog/node/Host-A").isJsonNull()).isTrue();
    }

    private static int createQuery(String json) throws Exception {
        return CONSUL.send(HttpRequest.newBuilder(CONSUL.uri("/v1/query"))
                        .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"'))))
                .statusCode();
    }

    @Test
    void preparedQueriesIgnoreTheCaseOfTheirNamesAndServices() throws Exception {
        register("p1", "Pay");
        assertThat(createQuery("{'Name':'Nearest-Pay','Service':{'Service':'PAY'}}"))
                .isEqualTo(200);
        assertThat(createQuery("{'Name':'nearest-pay','Service':{'Service':'other'}}"))
                .isEqualTo(500);
        assertThat(createQuery("{'Name':'Geo-','Template':{'Type':'name_prefix_match'},"
                        + "'Service':{'Service':'${name.suffix}'}}"))
                .isEqualTo(200);
        for (String name : List.of("nearest-pay", "geo-pay")) {
            assertThat(CONSUL.get("/v1/query/" + name + "/execute").body())
                    .as(name)
                    .contains("\"p1\"");
        }
    }

    @Test
    void theNameOfAQueryHasALimitedLength() throws Exception {
        String name = "a".repeat(513);
        assertThat(createQuery("{'Name':'" + name + "','Service':{'Service':'pay'}}"))
                .isEqualTo(400);
        assertThat(CONSUL.get("/v1/query/" + name + "/execute").body()).contains("at most 512 characters");
    }
}
