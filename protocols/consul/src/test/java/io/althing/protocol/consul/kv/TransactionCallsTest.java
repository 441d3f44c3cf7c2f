package io.althing.protocol.consul.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.althing.format.json.JsonTrees;
import io.althing.platform.scope.WorkCancelledException;
import io.althing.platform.scope.WorkScope;
import io.althing.protocol.consul.ConsulFixture;
import io.althing.store.auth.Caller;
import io.althing.store.command.MemoryBudget;
import java.net.http.HttpResponse;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class TransactionCallsTest {
    private static final ConsulFixture CONSUL = new ConsulFixture();

    @AfterAll
    static void close() {
        CONSUL.close();
    }

    private static HttpResponse<String> send(String... operations) throws Exception {
        return CONSUL.put("/v1/txn", "[" + String.join(",", operations) + "]");
    }

    private static JsonArray results(String... operations) throws Exception {
        var response = send(operations);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        var body = (JsonObject) JsonParser.parseString(response.body());
        assertThat(body.get("Errors").isJsonNull()).isTrue();
        return body.getAsJsonArray("Results");
    }

    private static Stream<String> errors(String... operations) throws Exception {
        var response = send(operations);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(409);
        var errors = ((JsonObject) JsonParser.parseString(response.body())).getAsJsonArray("Errors");
        return errors.asList().stream()
                .map(JsonElement::getAsJsonObject)
                .map(error -> error.get("OpIndex") + " " + error.get("What").getAsString());
    }

    private static String kv(String verb, String key, String more) {
        return "{\"KV\":{\"Verb\":\"" + verb + "\",\"Key\":\"" + key + "\"" + more + "}}";
    }

    private static String node(String verb, String name) {
        return "{\"Node\":{\"Verb\":\"" + verb + "\",\"Node\":{\"Node\":\"" + name + "\",\"Address\":\"10.0.0.1\"}}}";
    }

    private static String service(String verb, String node, String id) {
        return "{\"Service\":{\"Verb\":\"" + verb + "\",\"Node\":\"" + node + "\",\"Service\":{\"ID\":\"" + id
                + "\",\"Service\":\"web\",\"Port\":80}}}";
    }

    private static String check(String verb, String node, String id, String more) {
        return "{\"Check\":{\"Verb\":\"" + verb + "\",\"Check\":{\"Node\":\"" + node + "\",\"CheckID\":\"" + id
                + "\",\"Status\":\"passing\"" + more + "}}}";
    }

    @Test
    void readsHaveValuesAndWritesHaveNone() throws Exception {
        var results = results(
                kv("set", "a", ",\"Value\":\"djE=\",\"Flags\":7"),
                kv("get", "a", ""),
                kv("delete", "a", ""),
                kv("get-or-empty", "a", ""));

        assertThat(results).hasSize(3);
        var written = results.get(0).getAsJsonObject().getAsJsonObject("KV");
        assertThat(written.get("Value").isJsonNull()).isTrue();
        assertThat(written.get("Flags").getAsInt()).isEqualTo(7);
        var read = results.get(1).getAsJsonObject().getAsJsonObject("KV");
        assertThat(read.get("Value").getAsString()).isEqualTo("djE=");
        assertThat(CONSUL.get("/v1/kv/a").statusCode()).isEqualTo(404);
    }

    @Test
    void allErrorsAreNamedAndNothingIsWritten() throws Exception {
        assertThat(errors(kv("set", "b", ""), kv("lock", "b", ""), kv("get", "c", "")))
                .containsExactly("1 missing session", "2 key \"c\" doesn't exist");
        assertThat(CONSUL.get("/v1/kv/b").statusCode()).isEqualTo(404);
        assertThat(errors(kv("get", "c", ""))).containsExactly("0 key \"c\" doesn't exist");
    }

    @Test
    void keysNodesServicesAndChecksChangeTogether() throws Exception {
        var results = results(
                kv("set", "d", ""),
                node("set", "n1"),
                service("set", "n1", "web-1"),
                check("set", "n1", "alive", ",\"ServiceID\":\"web-1\""),
                service("get", "n1", "web-1"));

        assertThat(results.asList().stream()
                        .map(each -> each.getAsJsonObject().keySet().iterator().next()))
                .containsExactly("KV", "Node", "Service", "Check", "Service");
        var check = results.get(3).getAsJsonObject().getAsJsonObject("Check");
        assertThat(check.get("ServiceName").getAsString()).isEqualTo("web");
        long index = results.get(1)
                .getAsJsonObject()
                .getAsJsonObject("Node")
                .get("ModifyIndex")
                .getAsLong();
        assertThat(check.get("ModifyIndex").getAsLong()).isEqualTo(index);

        assertThat(results(node("get", "n1"), kv("get", "d", ""))).hasSize(2);
        assertThat(results(node("delete", "n1"))).isEmpty();
        assertThat(errors(node("get", "n1"), kv("get", "d", ""))).containsExactly("0 node \"n1\" doesn't exist");
    }

    @Test
    void aReadOfAMissingEntryAfterAChangeFailsTheTransaction() throws Exception {
        assertThat(errors(kv("set", "g", ""), node("set", "n3"), service("get", "n3", "web-1")))
                .containsExactly("2 service \"web-1\" on node \"n3\" doesn't exist");
        assertThat(errors(node("set", "n3"), node("delete", "n3"), node("get", "n3")))
                .containsExactly("2 node \"n3\" doesn't exist");
        assertThat(CONSUL.get("/v1/kv/g").statusCode()).isEqualTo(404);
    }

    @Test
    void eachResultShowsTheEntryAsItsOwnOperationLeftIt() throws Exception {
        var results =
                results(node("set", "n4"), node("get", "n4"), node("set", "n4").replace("10.0.0.1", "10.0.0.2"));

        var nodes = results.asList().stream()
                .map(each -> each.getAsJsonObject().getAsJsonObject("Node"))
                .toList();
        assertThat(nodes)
                .extracting(each -> each.get("Address").getAsString())
                .containsExactly("10.0.0.1", "10.0.0.1", "10.0.0.2");
        assertThat(nodes.getFirst().get("ModifyIndex"))
                .isEqualTo(nodes.getLast().get("ModifyIndex"));
        assertThat(results(node("delete", "absent"), node("get", "n4"))).hasSize(1);
    }

    @Test
    void aNodeIsFoundByItsIdAlsoInTheTransactionThatCreatesIt() throws Exception {
        String id = "\"ID\":\"11111111-2222-3333-4444-555555555555\",";
        String byId = node("get", "").replace("\"Address", id + "\"Address");

        assertThat(results(node("set", "n5").replace("\"Address", id + "\"Address"), byId))
                .hasSize(2);
        assertThat(results(byId).toString()).contains("\"n5\"");
        assertThat(errors(node("delete", "n5"), byId)).hasSize(1);
    }

    @Test
    void aRefusalOfTheRegistryTakesBackTheKeys() throws Exception {
        assertThat(errors(kv("set", "e", ""), kv("set", "f", ""), service("set", "unknown", "web-1")))
                .containsExactly("2 failed to change service \"web-1\" on node \"unknown\", \"unknown\" doesn't exist");
        assertThat(CONSUL.get("/v1/kv/e").statusCode()).isEqualTo(404);
        assertThat(errors(node("cas", "n2").replace("10.0.0.1\"", "10.0.0.1\",\"ModifyIndex\":99")))
                .containsExactly("0 failed to change node \"n2\", index is stale");
    }

    @Test
    void wrongTransactionsAreRefused() throws Exception {
        assertThat(CONSUL.put("/v1/txn", "{}").statusCode()).isEqualTo(400);
        assertThat(send("{}").statusCode()).isEqualTo(400);
        assertThat(send(kv("put", "a", "")).body()).contains("OpIndex", "unknown KV operation", "put");
        assertThat(send(kv("set", "a", ",\"Value\":\"*\"")).body()).contains("not in base64");
        assertThat(send(kv("cas", "a", ",\"Index\":1e999999999")).statusCode()).isEqualTo(400);
        assertThat(send(kv("set", "", "")).body()).isEqualTo("Missing key name");
        assertThat(send(Stream.generate(() -> kv("get", "a", "")).limit(129).toArray(String[]::new))
                        .statusCode())
                .isEqualTo(413);
        assertThat(results()).isEmpty();
    }

    @Test
    void aTransactionThatIsTooLargeForAShortReadHasEachResultOnce() throws Exception {
        assertThat(CONSUL.put("/v1/kv/large/a", "x".repeat(500_000)).statusCode())
                .isEqualTo(200);
        String[] reads =
                Stream.generate(() -> kv("get-tree", "large/", "")).limit(18).toArray(String[]::new);
        assertThat(results(reads)).hasSize(18);
    }

    @Test
    void theEncodingOfResultsEndsWhenTheClientHasLeft() {
        var hasLeft = new AtomicBoolean();
        var list = new JsonList(MemoryBudget.UNBOUNDED);
        assertThatThrownBy(() -> WorkScope.ofRequest("test").run(Caller.ANONYMOUS, "", hasLeft::get, () -> {
                    hasLeft.set(true);
                    list.add(JsonTrees.object());
                    return list;
                }))
                .isInstanceOf(WorkCancelledException.class);
    }
}
