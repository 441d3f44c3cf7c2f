package io.althing.compatibility.kubernetes.peer;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.body.RequestBodies;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.schema.TypeSchema;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/// Makes random requests for one object, from the patterns in `subjects.yaml`.
final class RandomWrites {
    static final String DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    private static final String JSON = "application/json";
    private static final String APPLY = "application/apply-patch+yaml";
    private static final List<String> MANAGERS = List.of("alice", "bob", "kubectl");
    private static final String LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";
    private static final JsonNode FILE = read();

    record Write(String method, String path, String mediaType, JsonNode body) {}

    /// @param pattern a key that ends in `!` is always there and other keys and items often are; of
    ///     the values under `any`, one is chosen
    record Subject(String apiVersion, String kind, String plural, List<String> subresources, JsonNode pattern) {
        boolean isCustom() {
            return apiVersion.startsWith("example.com/");
        }

        String path() {
            return (apiVersion.contains("/") ? "/apis/" : "/api/") + apiVersion + "/namespaces/default/" + plural;
        }

        ObjectNode instance(String name, Random random) {
            ObjectNode object =
                    ObjectJson.object().put("apiVersion", apiVersion).put("kind", kind);
            object.<ObjectNode>set("metadata", draw(FILE.get("metadata"), random))
                    .withObjectProperty("metadata")
                    .put("name", name);
            return object.setAll((ObjectNode) draw(pattern, random));
        }

        Subject inVersion(String version) {
            return new Subject(version, kind, plural, subresources, pattern);
        }

        @Override
        public String toString() {
            return kind;
        }
    }

    private final Subject base;
    private final String name;
    private final Random random;

    RandomWrites(Subject subject, String name, long seed) {
        this.base = subject;
        this.name = name;
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
    }

    private static JsonNode read() {
        try (InputStream file = RandomWrites.class.getResourceAsStream("subjects.yaml")) {
            return RequestBodies.yaml(file.readAllBytes(), _ -> {});
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<Subject> subjects() {
        List<Subject> subjects = new ArrayList<>();
        FILE.get("subjects")
                .forEach(each -> subjects.add(new Subject(
                        each.get("apiVersion").asText(),
                        each.get("kind").asText(),
                        each.get("plural").asText(),
                        ObjectJson.texts(each.path("subresources")),
                        each.get("pattern"))));
        return subjects;
    }

    static JsonNode definition() {
        return FILE.get("definition");
    }

    /// Adds the custom resource, and waits until it is served.
    static void define(JsonApi api) {
        assertThat(api.send("POST", DEFINITIONS, JSON, definition()).code()).isIn(201, 409);
        Polling.await(
                "the definition is served",
                Duration.ofMinutes(1),
                () -> api.download("/apis/example.com/v1/gadgets", JSON).statusCode() == 200);
    }

    private static JsonNode draw(JsonNode pattern, Random random) {
        if (pattern.has("any")) {
            return draw(pattern.get("any").get(random.nextInt(pattern.get("any").size())), random);
        }
        if (pattern.isArray()) {
            List<JsonNode> items = new ArrayList<>();
            pattern.forEach(item -> items.add(draw(item, random)));
            Collections.shuffle(items, random);
            return ObjectJson.array()
                    .addAll(items.subList(
                            0, items.isEmpty() || random.nextInt(15) == 0 ? 0 : 1 + random.nextInt(items.size())));
        }
        if (!pattern.isObject()) {
            return pattern;
        }
        ObjectNode object = ObjectJson.object();
        for (var field : pattern.properties()) {
            if (field.getKey().endsWith("!") || random.nextInt(5) < 3) {
                object.set(field.getKey().replace("!", ""), draw(field.getValue(), random));
            }
        }
        return object;
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /// @param live null if the object does not exist
    Write next(@Nullable ObjectNode live) {
        String subresource = live == null || base.subresources().isEmpty() || random.nextInt(4) > 0
                ? ""
                : "/" + oneOf(base.subresources());
        if (subresource.equals("/scale") && !ownsReplicas(live)) {
            subresource = "";
        }
        boolean isOtherVersion = base.isCustom() && subresource.isEmpty() && random.nextInt(4) == 0;
        Subject subject = isOtherVersion ? base.inVersion("example.com/v2") : base;
        ObjectNode object = subject.instance(name, random);
        if (isOtherVersion) {
            object.remove("status");
        }
        String options = "?fieldManager=" + oneOf(MANAGERS);
        String path = subject.path() + "/" + name + subresource + options;
        if (live != null && subresource.equals("/scale")) {
            object = ObjectJson.object().put("apiVersion", "autoscaling/v1").put("kind", "Scale");
            Metadata.of(object).put("name", name);
            // For an unchanged number, the real server writes two entries for one manager.
            object.putObject("spec").put("replicas", live.at("/spec/replicas").asInt() + 1);
        } else if (subresource.equals("/status")) {
            object.remove("spec");
            Metadata.of(object).retain("name");
        }
        // The real server cannot apply the scale of a custom object.
        if (random.nextBoolean() && !(subject.isCustom() && subresource.equals("/scale"))) {
            return new Write("PATCH", path + (random.nextBoolean() ? "&force=true" : ""), APPLY, object);
        }
        if (live == null) {
            if (random.nextBoolean()) {
                String config = object.toString();
                Metadata.of(object).withObjectProperty("annotations").put(LAST_APPLIED, config);
            }
            return new Write("POST", subject.path() + options, JSON, object);
        }
        return switch (subresource.equals("/scale") ? random.nextInt(2) : random.nextInt(subject.isCustom() ? 3 : 5)) {
            case 0 -> new Write("PUT", path, JSON, subject.isCustom() ? withRest(object, live, subresource) : object);
            case 1 -> new Write("PATCH", path, "application/merge-patch+json", asPatch(object, null));
            case 2 -> new Write("PATCH", path, "application/json-patch+json", operations(live, object, subresource));
            default ->
                new Write(
                        "PATCH",
                        path,
                        "application/strategic-merge-patch+json",
                        asPatch(object, TypeSchema.published(subject.apiVersion(), subject.kind())));
        };
    }

    /// The real server records no manager for a scale whose number has none.
    private static boolean ownsReplicas(@Nullable ObjectNode live) {
        return live != null
                && ObjectJson.stream(live.at("/metadata/managedFields"))
                        .anyMatch(entry -> entry.at("/fieldsV1/f:spec").has("f:replicas"));
    }

    /// The real server takes the parts that an endpoint ignores from managers of other versions.
    private static ObjectNode withRest(ObjectNode object, ObjectNode live, String subresource) {
        for (String part : subresource.isEmpty()
                ? List.of("status")
                : subresource.equals("/status") ? List.of("spec", "metadata") : List.<String>of()) {
            object.remove(part);
            if (live.has(part)) {
                object.set(part, live.get(part).deepCopy());
            }
        }
        Metadata.of(object).remove("managedFields");
        return object;
    }

    /// Makes deletions and, with a schema, directives of some parts below the top.
    private ObjectNode asPatch(ObjectNode object, @Nullable TypeSchema schema) {
        for (var field : List.copyOf(object.properties())) {
            TypeSchema part = schema == null ? null : schema.fieldOrAny(field.getKey());
            if (!object.has("apiVersion") && !field.getKey().equals("name") && random.nextInt(14) == 0) {
                object.putNull(field.getKey());
            } else if (field.getValue() instanceof ObjectNode inner) {
                if (part == null || object.has("apiVersion") || !addDirective(inner)) {
                    asPatch(inner, part);
                }
            } else if (part != null
                    && field.getValue() instanceof ArrayNode list
                    && part.keyword("x-kubernetes-patch-strategy").asText().contains("merge")) {
                addDirectives(object, field.getKey(), list, part);
            }
        }
        return object;
    }

    private boolean addDirective(ObjectNode object) {
        List<String> names = object.properties().stream().map(Map.Entry::getKey).toList();
        switch (random.nextInt(24)) {
            case 0 -> object.put("$patch", "replace");
            case 1 -> object.removeAll().put("$patch", "delete");
            case 2 -> names.forEach(object.putArray("$retainKeys")::add);
            default -> {
                return false;
            }
        }
        return true;
    }

    private void addDirectives(ObjectNode holder, String field, ArrayNode list, TypeSchema schema) {
        String key = schema.keyword("x-kubernetes-patch-merge-key").asText();
        if (list.isEmpty()) {
            return;
        }
        switch (random.nextInt(6)) {
            case 0 -> {
                ArrayNode order = holder.putArray("$setElementOrder/" + field);
                list.forEach(item ->
                        order.add(key.isEmpty() ? item : ObjectJson.object().set(key, item.get(key))));
                list.remove(random.nextInt(list.size()));
                if (list.isEmpty()) {
                    holder.remove(field);
                }
            }
            case 1 -> {
                if (key.isEmpty()) {
                    holder.set("$deleteFromPrimitiveList/" + field, holder.remove(field));
                } else {
                    ((ObjectNode) list.get(0)).retain(key).put("$patch", "delete");
                }
            }
            case 2 -> {
                if (!key.isEmpty()) {
                    list.addObject().put("$patch", "replace");
                }
            }
            default -> {}
        }
    }

    private ArrayNode operations(ObjectNode live, ObjectNode other, String subresource) {
        List<String> pointers = new ArrayList<>();
        collect(live, "", pointers);
        pointers.removeIf(each -> !each.matches(
                subresource.isEmpty() ? "/(?!metadata|status)\\w+/.+|/metadata/(labels|finalizers).*" : "/status/.+"));
        // We have no IPv6, and with a duplicate the real server drops the managers of other versions.
        pointers.removeIf(each ->
                each.matches("/spec/(ipFamil|clusterIP).*") || (base.isCustom() && each.contains("finalizers")));
        ArrayNode operations = ObjectJson.array();
        for (int i = random.nextInt(3); i >= 0 && !pointers.isEmpty(); i--) {
            String pointer = oneOf(pointers);
            String operation = oneOf(List.of("add", "remove", "replace", "replace", "test", "copy", "move"));
            String parent = pointer.substring(0, pointer.lastIndexOf('/'));
            JsonNode value = other.at(pointer).isMissingNode() ? live.at(pointer) : other.at(pointer);
            if (value.isNull()) {
                continue;
            }
            if (operation.equals("copy") || operation.equals("move")) {
                operations
                        .addObject()
                        .put("op", operation)
                        .put("from", pointer)
                        .put(
                                "path",
                                live.at(parent).isArray()
                                        ? parent + oneOf(List.of("/0", "/-"))
                                        : "/metadata/annotations/moved");
            } else {
                operations.addObject().put("op", operation).put("path", pointer).set("value", value);
            }
            // Later operations on what this one has moved would test only the errors.
            pointers.removeIf(each -> each.startsWith(parent) || parent.startsWith(each));
        }
        return operations;
    }

    private static void collect(JsonNode value, String pointer, List<String> pointers) {
        pointers.add(pointer);
        for (int i = 0; value.isArray() && i < value.size(); i++) {
            collect(value.get(i), pointer + "/" + i, pointers);
        }
        value.properties()
                .forEach(field ->
                        collect(field.getValue(), pointer + "/" + field.getKey().replace("/", "~1"), pointers));
    }
}
