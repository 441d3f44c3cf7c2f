package io.althing.compatibility.kubernetes.peer;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.compatibility.kubernetes.KubernetesCluster;
import io.althing.feature.kubernetes.body.RequestBodies;
import io.althing.feature.kubernetes.builtin.BuiltinResources;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.resource.Resource;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares the names, defaults, errors and tables of the built-in kinds with those of kube-apiserver.
@Tag("extended")
class BuiltinKindsTest {
    private static final String MERGE = "application/merge-patch+json";

    /// What differs from run to run, and what follows from admission that only one of the two servers has.
    private static final Pattern UNSTABLE =
            Pattern.compile("uid|.*controller-uid|resourceVersion|managedFields|creationTimestamp|last.*TransitionTime|"
                    + "clusterIPs?|serviceAccount(Name)?|deprecated.daemonset.*");

    private static KubernetesCluster cluster;
    private static JsonApi real;
    private static JsonApi ours;

    @BeforeAll
    static void start() throws IOException, GeneralSecurityException {
        real = RealApiServer.shared();
        cluster = new KubernetesCluster(1, "--kubernetes-controllers=none");
        ours = new JsonApi(HttpClient.newHttpClient(), cluster.url(0).toString(), "");
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void namesAreThoseOfTheRealDiscovery() {
        for (Resource each : BuiltinResources.all()) {
            Map<String, JsonNode> byName = new TreeMap<>();
            real.get(prefix(each.type()))
                    .body()
                    .path("resources")
                    .forEach(entry -> byName.put(entry.path("name").asText(), entry));
            String plural = each.type().plural();
            JsonNode entry = byName.getOrDefault(plural, MissingNode.getInstance());

            assertThat(List.of(
                            each.type().kind(),
                            each.singular(),
                            each.type().isNamespaced(),
                            each.shortNames(),
                            each.categories(),
                            each.hasStatus(),
                            each.scale().isPresent()))
                    .isEqualTo(List.of(
                            entry.path("kind").asText(),
                            entry.path("singularName").asText(),
                            entry.path("namespaced").asBoolean(),
                            ObjectJson.texts(entry.path("shortNames")),
                            ObjectJson.texts(entry.path("categories")),
                            byName.containsKey(plural + "/status"),
                            byName.containsKey(plural + "/scale")));
        }
    }

    @Test
    void writesGiveTheSameObjectsErrorsAndTables() throws IOException {
        Stream.of(real, ours)
                .forEach(api -> api.send(
                        "POST",
                        "/api/v1/namespaces",
                        "application/json",
                        ApiResource.NAMESPACES.newObject("", "kinds")));
        JsonNode cases;
        try (InputStream file = Objects.requireNonNull(getClass().getResourceAsStream("builtin-kinds.yaml"))) {
            cases = RequestBodies.yaml(file.readAllBytes(), _ -> {}).path("cases");
        }
        List<String> differences = new ArrayList<>();
        for (int i = 0; i < cases.size(); i++) {
            String name = "case-" + i;
            for (String each : JsonDifferences.between(run(real, name, cases.get(i)), run(ours, name, cases.get(i)))) {
                differences.add(cases.get(i).path("kind").asText() + " " + name + each);
            }
        }

        assertThat(cases).isNotEmpty();
        assertThat(String.join("\n", differences)).isEmpty();
    }

    /// Returns what a server has answered to the steps of a case.
    private static JsonNode run(JsonApi api, String name, JsonNode steps) {
        ObjectNode object = steps.<ObjectNode>deepCopy().without("then");
        ApiResource type = BuiltinResources.all().stream()
                .map(Resource::type)
                .filter(each -> each.kind().equals(steps.path("kind").asText())
                        && each.apiVersion().equals(steps.path("apiVersion").asText(each.apiVersion())))
                .findFirst()
                .orElseThrow();
        Metadata.of(object.put("apiVersion", type.apiVersion())).putIfAbsent("name", object.textNode(name));
        String collection = prefix(type) + (type.isNamespaced() ? "/namespaces/kinds/" : "/") + type.plural();
        String path = collection + "/" + Metadata.name(object);
        ObjectNode answers = ObjectJson.object();
        JsonApi.Answer created = api.send("POST", collection, "application/json", object);
        answers.set("create", comparable(created));
        if (created.code() != 201) {
            return answers;
        }
        if (steps.has("status")) {
            api.send("PATCH", path + "/status", MERGE, ObjectJson.object().set("status", steps.get("status")));
        }
        answers.set("table", table(api, path));
        for (JsonNode patch : steps.path("then")) {
            answers.withArrayProperty("then").add(comparable(api.send("PATCH", path, MERGE, patch)));
        }
        return answers;
    }

    private static JsonNode comparable(JsonApi.Answer answer) {
        ObjectNode result = ObjectJson.object().put("code", answer.code());
        if (answer.code() < 300) {
            return result.set("object", stable(answer.body()));
        } else if (answer.code() != 422) {
            return result.set("message", answer.body().path("message"));
        }
        for (JsonNode cause : answer.body().at("/details/causes")) {
            // Kubernetes prints structures in the form of its internal types, and adds a difference in more lines.
            String message = cause.path("message")
                    .asText()
                    .lines()
                    .findFirst()
                    .orElseThrow()
                    .replaceFirst("value: (\\{.*}|\\[.*]|null)", "value: ...");
            result.put(
                    cause.path("field").asText() + ": " + message,
                    cause.path("reason").asText());
        }
        return result;
    }

    private static JsonNode stable(JsonNode node) {
        if (node instanceof ObjectNode object) {
            object.properties()
                    .removeIf(each -> UNSTABLE.matcher(each.getKey()).matches()
                            || each.getValue().toString().contains("-protection\"]")
                                    && each.getKey().equals("finalizers"));
        }
        node.forEach(BuiltinKindsTest::stable);
        if (node instanceof ObjectNode object && object.path("annotations").isEmpty()) {
            object.remove("annotations");
        }
        return node;
    }

    private static JsonNode table(JsonApi api, String path) {
        JsonNode table = ObjectJson.parse(api.download(path, "application/json;as=Table;v=v1;g=meta.k8s.io")
                .body());
        ArrayNode columns = ObjectJson.array();
        for (JsonNode column : table.path("columnDefinitions")) {
            String cell = table.at("/rows/0/cells").path(columns.size()).toString();
            boolean isUnstable = List.of("Age", "Created At", "Cluster-IP")
                            .contains(column.path("name").asText())
                    || cell.contains("controller-uid");
            columns.add(
                    ((ObjectNode) column).put("cell", isUnstable ? "" : cell).without("description"));
        }
        return columns;
    }

    private static String prefix(ApiResource type) {
        return (type.group().isEmpty() ? "/api/" : "/apis/") + type.apiVersion();
    }
}
