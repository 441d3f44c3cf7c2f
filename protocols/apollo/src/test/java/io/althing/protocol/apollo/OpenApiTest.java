package io.althing.protocol.apollo;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.model.FileFormat;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class OpenApiTest {
    private static final String ENVIRONMENT = "/openapi/v1/envs/default";
    private static final String NAMESPACE = ENVIRONMENT + "/apps/orders/clusters/default/namespaces/application";
    private static final String RELEASE = "{\"releaseTitle\":\"a title\",\"releaseComment\":\"a comment\"}";

    private final ApolloFixture apollo = new ApolloFixture(Map.of());

    @AfterEach
    void close() {
        apollo.close();
    }

    private HttpResponse<String> call(String method, String path, String body) throws Exception {
        return apollo.send(method, path, body);
    }

    private void ok(String method, String path, String body) throws Exception {
        var response = call(method, path, body);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    private static String item(String key, String value) {
        return "{\"key\":\"" + key + "\",\"value\":\"" + value + "\",\"dataChangeCreatedBy\":\"apollo\"}";
    }

    private JsonObject release(String path) throws Exception {
        return ApolloFixture.json(call("POST", path, RELEASE)).getAsJsonObject();
    }

    /// What a program gets.
    private String read(String parameters) throws Exception {
        return apollo.json("/configs/orders/default/application" + parameters)
                .getAsJsonObject()
                .get("configurations")
                .toString();
    }

    @Test
    void concurrentEditsAtOneMemberTakeOneEntryOfTheLogEach() throws Exception {
        ok("POST", NAMESPACE + "/items", item("first", "1"));
        long before = apollo.member.logged.get();
        var responses = IntStream.range(0, 64)
                .mapToObj(i -> HttpRequest.newBuilder(apollo.uri(NAMESPACE + "/items"))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(item("key" + i, "1"))))
                .map(request -> apollo.client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()))
                .toList();
        for (var response : responses) {
            assertThat(ApolloFixture.await(response).statusCode()).isEqualTo(200);
        }
        assertThat(apollo.member.logged.get() - before).isEqualTo(64);
    }

    @Test
    void clientsGetItemsWithTheNextRelease() throws Exception {
        ok("POST", NAMESPACE + "/items", item("a", "1"));
        ok("PUT", NAMESPACE + "/items/b?createIfNotExists=true", item("b", "2"));
        assertThat(apollo.get("/configs/orders/default/application").statusCode())
                .isEqualTo(404);
        var released = release(NAMESPACE + "/releases");
        assertThat(released.get("name").getAsString()).isEqualTo("a title");
        assertThat(released.get("comment").getAsString()).isEqualTo("a comment");
        assertThat(read("")).isEqualTo("{\"a\":\"1\",\"b\":\"2\"}");
        assertThat(apollo.json(NAMESPACE + "/releases/latest")).isEqualTo(released);

        ok("DELETE", NAMESPACE + "/items/a?operator=apollo", "");
        ok("PUT", NAMESPACE + "/encodedItems/Yg==", item("b", "3"));
        assertThat(apollo.json(NAMESPACE + "/items?page=0&size=10").toString())
                .contains("\"total\":1,\"content\":[{\"key\":\"b\",\"value\":\"3\",\"type\":0}]");
        assertThat(read("")).isEqualTo("{\"a\":\"1\",\"b\":\"2\"}");
        release(NAMESPACE + "/releases");
        assertThat(read("")).isEqualTo("{\"b\":\"3\"}");
    }

    @Test
    void mistakesAreNamed() throws Exception {
        apollo.publish(ApolloFixture.ORDERS, "a=1");
        assertThat(call("POST", NAMESPACE + "/items", item("a", "2")).statusCode())
                .isEqualTo(400);
        assertThat(call("PUT", NAMESPACE + "/items/b", item("b", "2")).statusCode())
                .isEqualTo(404);
        assertThat(call("PUT", NAMESPACE + "/items/b", item("a", "2")).statusCode())
                .isEqualTo(400);
        assertThat(call("POST", NAMESPACE + "/items", "no JSON").statusCode()).isEqualTo(400);
        assertThat(call("POST", NAMESPACE + "/releases", "{}").body()).contains("releaseTitle");
        assertThat(apollo.get(NAMESPACE + "/items/b").statusCode()).isEqualTo(404);
        assertThat(apollo.get("/openapi/v1/none").statusCode()).isEqualTo(404);
    }

    @Test
    void noneOfManyEditsIsLost() throws Exception {
        apollo.publish(ApolloFixture.ORDERS, "a=1");
        var edits = IntStream.range(0, 10)
                .mapToObj(i -> apollo.client.sendAsync(
                        HttpRequest.newBuilder(apollo.uri(NAMESPACE + "/items"))
                                .POST(HttpRequest.BodyPublishers.ofString(item("key" + i, "v")))
                                .build(),
                        HttpResponse.BodyHandlers.ofString()))
                .toList();
        for (CompletableFuture<HttpResponse<String>> edit : edits) {
            assertThat(ApolloFixture.await(edit).statusCode()).isEqualTo(200);
        }
        // A release since the draft began does not get lost either.
        apollo.publish(ApolloFixture.ORDERS, "a=2");
        release(NAMESPACE + "/releases");
        assertThat(read("")).contains("\"a\":\"2\"", "\"key0\":\"v\"", "\"key9\":\"v\"");
    }

    @Test
    void aRollbackGoesOneReleaseFurtherEachTime() throws Exception {
        var common = NamespaceId.of("orders", "common");
        for (int i = 1; i <= 3; i++) {
            apollo.publish(Map.of(ApolloFixture.ORDERS, "a=" + i, common, "b=" + i));
        }
        for (int i = 2; i >= 1; i--) {
            long current = apollo.reader().current(common).release();
            ok("PUT", ENVIRONMENT + "/releases/" + current + "/rollback?operator=apollo", "null");
            assertThat(read("")).isEqualTo("{\"a\":\"" + i + "\"}");
            assertThat(apollo.get("/configfiles/orders/default/common").body()).isEqualTo("b=" + i + "\n");
        }
        long first = apollo.reader().current(common).release();
        assertThat(call("PUT", ENVIRONMENT + "/releases/" + first + "/rollback", "")
                        .statusCode())
                .isEqualTo(404);
        assertThat(call("PUT", ENVIRONMENT + "/releases/1/rollback", "").statusCode())
                .isEqualTo(404);
    }

    @Test
    void someClientsGetABranchFirst() throws Exception {
        apollo.publish(ApolloFixture.ORDERS, "a=1\nb=1");
        String branch = ApolloFixture.json(call("POST", NAMESPACE + "/branches?operator=apollo", ""))
                .getAsJsonObject()
                .get("clusterName")
                .getAsString();
        String path = NAMESPACE + "/branches/" + branch;
        String rules = "{\"ruleItems\":[{\"clientAppId\":\"orders\",\"clientIpList\":[\"10.0.0.7\"],"
                + "\"clientLabelList\":[\"blue\"]}]}";
        ok("PUT", path + "/rules?operator=apollo", rules);
        ok("POST", NAMESPACE.replace("clusters/default", "clusters/" + branch) + "/items", item("a", "2"));
        assertThat(read("?ip=10.0.0.7")).isEqualTo("{\"a\":\"1\",\"b\":\"1\"}");
        release(path + "/releases");
        assertThat(read("?ip=10.0.0.7")).isEqualTo("{\"a\":\"2\",\"b\":\"1\"}");
        assertThat(read("?ip=10.0.0.8&label=blue")).isEqualTo("{\"a\":\"2\",\"b\":\"1\"}");
        assertThat(read("?ip=10.0.0.8")).isEqualTo("{\"a\":\"1\",\"b\":\"1\"}");

        apollo.publish(ApolloFixture.ORDERS, "a=1\nb=3");
        assertThat(read("?ip=10.0.0.7")).isEqualTo("{\"a\":\"2\",\"b\":\"3\"}");
        ok("PUT", path + "/rules", rules.replace("10.0.0.7", "10.0.0.9"));
        assertThat(read("?ip=10.0.0.7")).isEqualTo("{\"a\":\"1\",\"b\":\"3\"}");
        assertThat(apollo.json(path + "/rules").toString()).contains("10.0.0.9", "blue");

        release(path + "/merge");
        assertThat(read("")).isEqualTo("{\"a\":\"2\",\"b\":\"3\"}");
        assertThat(apollo.get(NAMESPACE + "/branches").body()).isEmpty();
        assertThat(apollo.json("/openapi/v1/apps/orders/envclusters"))
                .hasToString("[{\"env\":\"default\",\"clusters\":[\"default\"]}]");
    }

    @Test
    void anOverrideWithoutContentDoesNotHideAPublicFile() throws Exception {
        ok("POST", "/openapi/v1/apps/ops/appnamespaces", "{\"name\":\"db\",\"format\":\"yml\",\"isPublic\":true}");
        String override = NAMESPACE.replace("/application", "/db.yml");
        for (String namespace : List.of(override.replace("orders", "ops"), override)) {
            ok("POST", namespace + "/items", item("content", namespace.equals(override) ? "" : "a: 1"));
            release(namespace + "/releases");
        }
        assertThat(apollo.get("/configfiles/raw/orders/default/db.yml").body()).isEmpty();

        ok("DELETE", override + "/items/content?operator=me", "");
        release(override + "/releases");

        assertThat(apollo.get("/configfiles/raw/orders/default/db.yml").body()).isEqualTo("a: 1");
        assertThat(apollo.get("/configfiles/json/orders/default/db.yml").body()).isEqualTo("{\"content\":\"a: 1\"}");
    }

    @Test
    void applicationsInheritFromAPublicNamespace() throws Exception {
        ok("POST", "/openapi/v1/apps/platform/appnamespaces", "{\"name\":\"redis\",\"isPublic\":true}");
        String redis = NAMESPACE.replace("orders", "platform").replace("/application", "/redis");
        ok("POST", redis + "/items", item("host", "db"));
        ok("POST", redis + "/items", item("port", "1"));
        release(redis + "/releases");
        apollo.publish(NamespaceId.of("orders", "redis"), "port=2");
        assertThat(apollo.json("/configs/orders/default/redis")
                        .getAsJsonObject()
                        .get("configurations"))
                .hasToString("{\"host\":\"db\",\"port\":\"2\"}");
        assertThat(apollo.json("/configs/shop/default/redis").getAsJsonObject().get("configurations"))
                .hasToString("{\"host\":\"db\",\"port\":\"1\"}");
        var listed = apollo.json(ENVIRONMENT + "/apps/platform/clusters/default/namespaces");
        assertThat(listed.toString()).contains("\"namespaceName\":\"redis\"", "\"isPublic\":true");
        assertThat(List.of(apollo.json("/openapi/v1/apps").toString()))
                .containsExactly(
                        "[{\"appId\":\"orders\",\"name\":\"orders\"},{\"appId\":\"platform\",\"name\":\"platform\"}]");
    }

    @Test
    void aNewFileHasNoItemUntilOneIsCreated() throws Exception {
        ok("POST", "/openapi/v1/apps/orders/appnamespaces", "{\"name\":\"limits\",\"format\":\"yaml\"}");
        String limits = NAMESPACE.replace("application", "limits.yaml");
        assertThat(apollo.get(limits + "/items/content").statusCode()).isEqualTo(404);
        ok("POST", limits + "/items", item("content", ""));
        assertThat(call("POST", limits + "/items", item("content", "a: 1")).body())
                .contains("exists already");
        ok("DELETE", limits + "/items/content", "");
        ok("POST", limits + "/items", item("content", "a: 1"));
        release(limits + "/releases");
        assertThat(apollo.get("/configfiles/raw/orders/default/limits.yaml").body())
                .isEqualTo("a: 1");

        // A branch without the item has the text of the release.
        release(branch(limits, "\"clientIpList\":[\"*\"]") + "/releases");
        assertThat(apollo.get("/configfiles/raw/orders/default/limits.yaml").body())
                .isEqualTo("a: 1");
    }

    /// Creates a branch with a rule, and returns its path.
    private String branch(String namespace, String rule) throws Exception {
        String path = namespace + "/branches/"
                + ApolloFixture.json(call("POST", namespace + "/branches", ""))
                        .getAsJsonObject()
                        .get("clusterName")
                        .getAsString();
        ok("PUT", path + "/rules", "{\"ruleItems\":[{" + rule + "}]}");
        return path;
    }

    private static String itemsOf(String branch) {
        String cluster = branch.substring(branch.lastIndexOf('/'));
        return NAMESPACE.replace("clusters/default", "clusters" + cluster) + "/items";
    }

    @Test
    void namesAreNotCaseSensitiveAndKeepTheirFirstSpelling() throws Exception {
        String path = ENVIRONMENT + "/apps/SampleApp/clusters/East/namespaces/TEST1.Redis";
        ok("POST", path + "/items", item("a", "1"));
        ok("POST", path.toLowerCase(Locale.ROOT) + "/items", item("b", "2"));
        release(path.toLowerCase(Locale.ROOT) + "/releases");
        assertThat(apollo.reader().namespaces(List.of()))
                .containsExactly(new NamespaceId("default", "SampleApp", "default", "East", "TEST1.Redis"));
        for (String read : List.of("SAMPLEAPP/east/test1.redis", "sampleapp/DEFAULT/test1.REDIS?dataCenter=EAST")) {
            assertThat(apollo.get("/configfiles/" + read).body()).isEqualTo("a=1\nb=2\n");
        }
        assertThat(apollo.json(ENVIRONMENT + "/apps/sampleapp/clusters/east/namespaces")
                        .toString())
                .contains("TEST1.Redis");
        assertThat(apollo.json("/openapi/v1/apps/sampleapp/envclusters").toString())
                .contains("East");
        assertThat(apollo.json("/openapi/v1/apps?appIds=sampleapp").toString()).contains("SampleApp");

        ok("POST", "/openapi/v1/apps/Platform/appnamespaces", "{\"name\":\"Kafka\",\"isPublic\":true}");
        apollo.publish(new NamespaceId("default", "Platform", "default", "West", "Kafka"), "c=3");
        assertThat(apollo.get("/configfiles/shop/west/kafka").body()).isEqualTo("c=3\n");
    }

    @Test
    void aClientHearsOfANamespaceThatItSpellsDifferently() throws Exception {
        long release = apollo.publish(NamespaceId.of("Orders", "Limits"), "a=1");
        assertThat(ApolloFixture.await(apollo.poll("[{\"namespaceName\":\"LIMITS\",\"notificationId\":-1}]"))
                        .body())
                .contains("\"namespaceName\":\"LIMITS\",\"notificationId\":" + release);
    }

    @Test
    void aNamespaceIsCreatedOnceAndHasTheFormatOfItsName() throws Exception {
        String path = "/openapi/v1/apps/platform/appnamespaces";
        ok("POST", path, "{\"name\":\"redis\",\"isPublic\":true}");
        assertThat(call("POST", path, "{\"name\":\"REDIS\"}").body()).contains("exists already");
        assertThat(apollo.reader().settings(NamespaceId.of("platform", "redis")).isPublic())
                .isTrue();
        assertThat(call("POST", path, "{\"name\":\"a.json\",\"format\":\"properties\"}")
                        .statusCode())
                .isEqualTo(400);
    }

    @Test
    void aMergeHasTheItemsOfTheBranchThatWereNotReleased() throws Exception {
        apollo.publish(ApolloFixture.ORDERS, "a=1");
        String branch = branch(NAMESPACE, "\"clientLabelList\":[\"*\"]");
        ok("POST", itemsOf(branch), item("b", "2"));
        release(branch + "/releases");
        assertThat(read("?label=any")).isEqualTo("{\"a\":\"1\",\"b\":\"2\"}");
        ok("POST", itemsOf(branch), item("c", "3"));
        release(branch + "/merge");
        assertThat(read("")).isEqualTo("{\"a\":\"1\",\"b\":\"2\",\"c\":\"3\"}");
        assertThat(apollo.reader().current(ApolloFixture.ORDERS).canaries()).isEmpty();
    }

    @Test
    void aRuleThatWouldReachOtherApplicationsIsRefused() throws Exception {
        apollo.publish(ApolloFixture.ORDERS, "a=1");
        String rules = branch(NAMESPACE, "\"clientAppId\":\"ORDERS\"") + "/rules";
        assertThat(call("PUT", rules, "{\"ruleItems\":[{\"clientAppId\":\"shop\",\"clientIpList\":[\"*\"]}]}")
                        .body())
                .contains("leave out clientAppId");
    }

    @Test
    void aDraftWithoutChangesDoesNotUndoARelease() throws Exception {
        ok("POST", "/openapi/v1/apps/orders/appnamespaces", "{\"name\":\"limits\",\"format\":\"yaml\"}");
        var file = new NamespaceFile(FileFormat.YAML, "a: 1");
        apollo.write(new ConfigOperation.Publish(NamespaceId.of("orders", "limits.yaml"), file, -1, 0));
        release(NAMESPACE.replace("application", "limits.yaml") + "/releases");
        assertThat(apollo.get("/configfiles/raw/orders/default/limits.yaml").body())
                .isEqualTo("a: 1");
    }

    @Test
    void applicationsAndClustersExistOnceTheyAreCreated() throws Exception {
        String clusters = ENVIRONMENT + "/apps/shop/clusters";
        assertThat(apollo.get(clusters + "/east").statusCode()).isEqualTo(404);
        ok("POST", "/openapi/v1/apps", "{\"app\":{\"appId\":\"shop\"}}");
        assertThat(apollo.json("/openapi/v1/apps").toString()).contains("shop");
        ok("POST", clusters, "{\"name\":\"east\"}");
        ok("GET", clusters + "/east", "");
    }

    @Test
    void theClusterOfTheDataCentreIsPreferredToTheDefaultCluster() throws Exception {
        apollo.publish(Map.of(ApolloFixture.ORDERS, "a=main", ApolloFixture.ORDERS.inCluster("east"), "a=east"));
        assertThat(read("?dataCenter=east")).contains("east");
        assertThat(read("?dataCenter=west")).contains("main");
    }

    @Test
    void aRollbackOfReleaseZeroNamesNoUnreleasedNamespace() throws Exception {
        ok("POST", NAMESPACE + "/items", item("a", "1"));
        assertThat(call("PUT", ENVIRONMENT + "/releases/0/rollback", "").body())
                .contains("400")
                .doesNotContain("orders");
    }

    @Test
    void aNamespaceKeepsTheFormatYml() throws Exception {
        ok("POST", NAMESPACE + ".yml/items", item("content", "a: 1"));
        assertThat(call("GET", NAMESPACE + ".yml", "").body()).contains("\"format\":\"yml\"");
    }
}
