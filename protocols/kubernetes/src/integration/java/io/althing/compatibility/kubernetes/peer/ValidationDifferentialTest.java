package io.althing.compatibility.kubernetes.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.compatibility.kubernetes.KubernetesCluster;
import io.althing.compatibility.kubernetes.peer.FieldMutations.Mutation;
import io.althing.feature.kubernetes.body.RequestBodies;
import io.althing.feature.kubernetes.builtin.BuiltinResources;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.patch.Patches;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.feature.kubernetes.schema.TypeSchema;
import io.althing.platform.differential.ListedDifferences;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Mutates each field of valid objects of every served kind, and compares our verdicts and defaults
/// with those of kube-apiserver. Each mutation is a dry run of a creation, and plausible mutations
/// are also dry runs of an update.
@Tag("extended")
class ValidationDifferentialTest {
    private static final String JSON = "application/json";
    private static final String JSON_PATCH = "application/json-patch+json";
    private static final String DRY = "?dryRun=All";

    /// What differs from run to run, and what follows from admission that only one server has.
    private static final Pattern UNSTABLE = Pattern.compile("uid|.*controller-uid|resourceVersion|managedFields|"
            + "creationTimestamp|last.*(Transition|Update)Time|"
            + "clusterIPs?|nodePort|serviceAccount(Name)?|finalizers|username|groups");

    private static KubernetesCluster cluster;
    private static JsonApi real;
    private static JsonApi ours;

    private final List<String> differences = new ArrayList<>();
    private int comparisons;
    private int rejections;

    @BeforeAll
    static void start() throws IOException, GeneralSecurityException {
        real = RealApiServer.shared();
        cluster = new KubernetesCluster(1, "--kubernetes-controllers=none");
        ours = new JsonApi(
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(),
                cluster.url(0).toString(),
                "");
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void everyServedKindHasAnExample() throws IOException {
        assertThat(examples().stream().map(each -> resourceOf(each).type()))
                .containsAll(BuiltinResources.all().stream().map(Resource::type).toList());
    }

    @Test
    void aSampleOfTheMutationsGetsTheSameVerdictsAndDefaults() throws IOException {
        var random = new Random(1);
        mutateExamples("sampled", FieldMutations::of, () -> random.nextInt(25) == 0);
    }

    @Test
    @Tag("thorough")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void allMutationsGetTheSameVerdictsAndDefaults() throws IOException {
        mutateExamples("mutated", FieldMutations::of, () -> true);
    }

    @Test
    @Tag("thorough")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void boundariesOfFieldsGetTheSameVerdictsAndDefaults() throws IOException {
        for (int seed = 1;
                seed <= Integer.getInteger("differential.cases", Integer.getInteger("althing.effort", 1));
                seed++) {
            var boundaries = new FieldBoundaries(new Random(seed));
            compareExamples(
                    "bounded" + seed, (schema, object) -> FieldMutations.of(schema, object, boundaries), () -> true);
        }
        assertOnlyIntendedDifferences();
    }

    @Test
    void rulesInCelGetTheSameVerdicts() throws IOException {
        JsonNode file = RequestBodies.yaml(read("cel-rules.yaml"), _ -> {});
        for (JsonNode rule : file.path("rules")) {
            ObjectNode definition = file.path("definition").deepCopy();
            definition
                    .withObject("/spec/versions/0/schema/openAPIV3Schema/properties/spec")
                    .putArray("x-kubernetes-validations")
                    .addObject()
                    .set("rule", rule);
            String path = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions" + DRY;
            compare(rule.asText(), "POST", path, JSON, definition);
        }
        // Althing establishes a definition with its creation, and Kubernetes does that later.
        differences.removeIf(each -> each.contains(" differs in /status/"));
        differences.forEach(System.out::println);
        assertThat(String.join("\n", differences)).isEmpty();
        assertThat(rejections).isBetween(20, comparisons - 10);
    }

    /// kubectl reads the details of an error without checking that they exist.
    @Test
    void errorsHaveTheSameShape() {
        String maps = "/api/v1/namespaces/default/configmaps";
        for (String request : List.of(
                "GET " + maps + "/absent",
                "GET " + maps + "/absent/unknown",
                "GET /api/v1/unknown",
                "GET /api/v1/namespaces/default/pods/absent/ephemeralcontainers",
                "PUT " + maps,
                "POST " + maps,
                "DELETE /api/v1/namespaces/default",
                "GET " + maps + "?labelSelector=a%20b")) {
            String[] words = request.split(" ", -1);
            List<JsonNode> shapes = Stream.of(real, ours)
                    .map(api -> api.send(words[0], words[1], JSON, ObjectJson.object())
                            .body())
                    .<JsonNode>map(status -> ((ObjectNode) status).without("message"))
                    .toList();
            assertThat(shapes.getLast()).as(request).isEqualTo(shapes.getFirst());
        }
    }

    private interface Mutations extends BiFunction<TypeSchema, ObjectNode, List<Mutation>> {}

    private void mutateExamples(String prefix, Mutations source, BooleanSupplier isChosen) throws IOException {
        compareExamples(prefix, source, isChosen);
        assertOnlyIntendedDifferences();
    }

    private void compareExamples(String prefix, Mutations source, BooleanSupplier isChosen) throws IOException {
        List<ObjectNode> examples = examples();
        for (int i = 0; i < examples.size(); i++) {
            mutate(examples.get(i), prefix + "-" + i, source, isChosen);
        }
    }

    private void assertOnlyIntendedDifferences() {
        var intended = ListedDifferences.read(getClass(), "intended-differences.txt");
        int all = differences.size();
        differences.removeIf(intended::allows);
        System.out.printf(
                "%d requests: %d rejected by kube-apiserver, %d intended differences%n",
                comparisons, rejections, all - differences.size());
        differences.forEach(System.out::println);
        assertThat(String.join("\n", differences)).isEmpty();
        assertThat(rejections).isBetween(comparisons / 4, comparisons * 3 / 4);
    }

    /// Each example has its own namespace, so that a LimitRange or a quota affects no other
    /// example.
    private void mutate(ObjectNode example, String name, Mutations source, BooleanSupplier isChosen) {
        Resource resource = resourceOf(example);
        ApiResource type = resource.type();
        ObjectNode object = ObjectJson.parseObject(
                example.toString().replace("NAMESPACE", name).getBytes(UTF_8));
        JsonNode updates = Objects.requireNonNullElse(object.remove("then"), MissingNode.getInstance());
        Metadata.of(object.put("apiVersion", type.apiVersion())).putIfAbsent("name", object.textNode(name + "-a"));
        if (type.isNamespaced()) {
            Stream.of(real, ours)
                    .forEach(api ->
                            api.send("POST", "/api/v1/namespaces", JSON, ApiResource.NAMESPACES.newObject("", name)));
        }
        String collection = (type.group().isEmpty() ? "/api/" : "/apis/")
                + type.apiVersion()
                + (type.isNamespaced() ? "/namespaces/" + name + "/" : "/")
                + type.plural();
        String path = collection + "/" + Metadata.name(object);
        String label = type.kind() + " " + name.substring(name.indexOf('-') + 1) + " ";
        List<Mutation> mutations = source.apply(resource.schema(), object);
        for (Mutation each : mutations) {
            if (!each.isOfStatus() && isChosen.getAsBoolean()) {
                compare(label + "create " + each, "POST", collection + DRY, JSON, Patches.json(object, each.patch()));
            }
        }
        if (!compare(label + "create", "POST", collection, JSON, object)) {
            differences.add(label + "is no valid example: " + real.send("POST", collection + DRY, JSON, object));
            return;
        }
        if (object.has("status")) {
            JsonNode status = ObjectJson.object().set("status", object.get("status"));
            compare(label + "status", "PATCH", path + "/status", "application/merge-patch+json", status);
        }
        for (Mutation each : mutations) {
            if ((each.isOfStatus() || each.isPlausible()) && isChosen.getAsBoolean()) {
                String target = path + (each.isOfStatus() ? "/status" : "") + DRY;
                compare(label + "update " + each, "PATCH", target, JSON_PATCH, each.patch());
            }
        }
        for (JsonNode each : updates) {
            String target = path + each.path("at").asText("");
            compare(label + "then " + each, "PATCH", target, "application/merge-patch+json", each.path("patch"));
        }
        Stream.of(real, ours).forEach(api -> api.send("DELETE", path, JSON, MissingNode.getInstance()));
    }

    /// Sends a request to both servers, and records their difference. Returns whether
    /// kube-apiserver has accepted the request.
    private boolean compare(String label, String method, String path, String mediaType, JsonNode body) {
        JsonApi.Answer expected = askReal(method, path, mediaType, body);
        JsonApi.Answer actual = ours.send(method, path, mediaType, body);
        boolean isAccepted = expected.code() < 300;
        comparisons++;
        rejections += isAccepted ? 0 : 1;
        if (isAccepted != actual.code() < 300 || actual.code() >= 500) {
            differences.add(label
                    + (isAccepted ? " only we reject: " : " only we accept: ")
                    + (isAccepted ? actual : expected)
                            .body()
                            .path("message")
                            .asText()
                            .replace('\n', ' '));
        } else if (isAccepted) {
            JsonDifferences.between(stable(expected.body()), stable(actual.body()))
                    .forEach(each -> differences.add(label + " differs in " + each));
        }
        return isAccepted;
    }

    /// A few invalid updates make the handler of kube-apiserver panic, so that it closes the
    /// connection. That counts as a rejection.
    private static JsonApi.Answer askReal(String method, String path, String mediaType, JsonNode body) {
        try {
            return real.send(method, path, mediaType, body);
        } catch (UncheckedIOException e) {
            assertThat(real.download("/livez/ping", "*/*").statusCode()).isEqualTo(200);
            return new JsonApi.Answer(500, ObjectJson.object().put("message", e.getMessage()), List.of());
        }
    }

    private static JsonNode stable(JsonNode node) {
        if (node instanceof ObjectNode object) {
            object.properties().removeIf(each -> UNSTABLE.matcher(each.getKey()).matches());
        }
        node.forEach(ValidationDifferentialTest::stable);
        return node;
    }

    private static List<ObjectNode> examples() throws IOException {
        return ObjectJson.stream(
                        RequestBodies.yaml(read("valid-objects.yaml"), _ -> {}).path("objects"))
                .map(ObjectNode.class::cast)
                .toList();
    }

    private static Resource resourceOf(JsonNode example) {
        return BuiltinResources.all().stream()
                .filter(each -> each.type().kind().equals(example.path("kind").asText())
                        && each.type()
                                .apiVersion()
                                .equals(example.path("apiVersion")
                                        .asText(each.type().apiVersion())))
                .findFirst()
                .orElseThrow();
    }

    private static byte[] read(String name) throws IOException {
        try (InputStream file = Objects.requireNonNull(ValidationDifferentialTest.class.getResourceAsStream(name))) {
            return file.readAllBytes();
        }
    }
}
