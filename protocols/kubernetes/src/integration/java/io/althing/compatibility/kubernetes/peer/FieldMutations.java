package io.althing.compatibility.kubernetes.peer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.schema.TypeSchema;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Lists the mutations of a valid object. Each field is removed and gets other values, each list
/// gets a duplicate, each map gets new keys, and each absent field of the schema is added.
final class FieldMutations {
    private static final String BAD = "Not valid!";

    /// One change of an object.
    ///
    /// @param patch the change as a JSON patch
    /// @param field the type and the name of the changed field, such as `Container.image`
    /// @param isPlausible whether the value is often valid, so that it is worth trying as an update
    record Mutation(ArrayNode patch, String field, boolean isPlausible) {
        boolean isOfStatus() {
            return patch.path(0).path("path").asText().startsWith("/status/");
        }

        @Override
        public String toString() {
            String value =
                    patch.path(0).has("value") ? patch.path(0).path("value").toString() : "removed";
            return field + " " + patch.path(0).path("path").asText() + " = "
                    + (value.length() > 40 ? value.substring(0, 20) + "... (" + value.length() + ")" : value);
        }
    }

    private final List<Mutation> all = new ArrayList<>();
    private final Set<Mutation> ofSource = new HashSet<>();

    /// The absent fields that have been added. Each is added only at its first place.
    private final Set<String> added = new HashSet<>();

    /// Supplies the values to try in a field, given its schema and its value in the example.
    @FunctionalInterface
    interface Values {
        List<Object> of(TypeSchema schema, @Nullable JsonNode old);
    }

    private final Values source;

    private FieldMutations(Values source) {
        this.source = source;
    }

    /// Returns only the mutations that put one of the given values into a field.
    static List<Mutation> of(TypeSchema schema, ObjectNode object, Values source) {
        var mutations = new FieldMutations(source);
        mutations.fields("", object, schema);
        return mutations.all.stream().filter(mutations.ofSource::contains).toList();
    }

    static List<Mutation> of(TypeSchema schema, ObjectNode object) {
        var mutations = new FieldMutations(FieldMutations::values);
        mutations.fields("", object, schema);
        for (String name : List.of(BAD, "a.b", "1a", "A", "a".repeat(64))) {
            mutations.add("replace", "/metadata/name", name, "ObjectMeta.name", false);
        }
        return mutations.all;
    }

    private void fields(String pointer, JsonNode object, TypeSchema schema) {
        String type = schema.name().substring(schema.name().lastIndexOf('.') + 1);
        // The examples of pods cover the absent fields of containers, so templates need not repeat them.
        boolean addsFields = !type.equals("ObjectMeta") && !pointer.contains("/template/spec/");
        schema.fields().forEach((name, field) -> {
            String path = pointer + "/" + name;
            String label = type + "." + name;
            if (pointer.isEmpty() && Set.of("apiVersion", "kind", "metadata").contains(name)) {
                return;
            } else if (object.has(name)) {
                visit(path, object.get(name), field, label);
            } else if (addsFields && !name.equals("status") && added.add(label)) {
                List<Object> values = source.of(field, null);
                for (int i = 0; i < Math.min(values.size(), field.tag().isPointer() ? 3 : 2); i++) {
                    add("add", path, values.get(i), label, i == 0);
                    ofSource.add(all.getLast());
                }
            }
        });
    }

    private void visit(String path, JsonNode value, TypeSchema schema, String label) {
        all.add(new Mutation(patch("remove", path), label, true));
        if (value.isArray()) {
            add("add", path + "/-", value.get(0), label, true);
            for (int i = 0; i < value.size(); i++) {
                visit(path + "/" + i, value.get(i), schema.items(), label);
            }
        } else if (value.isObject() && !schema.fields().isEmpty()) {
            add("replace", path, ObjectJson.object(), label, false);
            fields(path, value, schema);
        } else if (value.isObject() && schema.field("any") instanceof TypeSchema entries) {
            for (var entry : value.properties()) {
                visit(path + "/" + entry.getKey().replace("/", "~1"), entry.getValue(), entries, label);
            }
            for (String key : List.of("other", BAD, "example.com~1other")) {
                add("add", path + "/" + key, value.elements().next(), label, key.equals("other"));
            }
        } else {
            List<Object> values = source.of(schema, value);
            for (int i = 0; i < values.size(); i++) {
                add("replace", path, values.get(i), label, i == 0);
                ofSource.add(all.getLast());
            }
        }
    }

    /// Returns values for a field. The first is the most plausible, and the second is mostly
    /// invalid.
    private static List<Object> values(TypeSchema schema, @Nullable JsonNode old) {
        List<String> choices = ObjectJson.texts(schema.keyword("enum")).stream()
                .filter(each -> old == null || !each.equals(old.asText()))
                .toList();
        if (!choices.isEmpty()) {
            return Stream.<Object>concat(
                            Stream.of(choices.getFirst(), BAD, ""),
                            choices.stream().skip(1).limit(4))
                    .toList();
        }
        return switch (schema.type()) {
            case STRING -> List.of("other", BAD, "", "/a/../b", "a".repeat(64));
            case INTEGER, NUMBER -> List.of(old == null ? 1 : old.asLong() + 1, -1, 0, 70_000);
            case BOOLEAN -> old == null ? List.of(true, false) : List.of(!old.asBoolean());
            case INT_OR_STRING -> List.of(2, -1, 0, "101%", "other", BAD);
            case QUANTITY -> List.of("3Ti", "-1", "0", "1500m");
            case TIME -> List.of("2002-02-02T00:00:00Z");
            case MICRO_TIME -> List.of("2002-02-02T00:00:00.000002Z");
            case BYTES -> List.of("b3RoZXI=");
            case ANY -> List.of(ObjectJson.object().put("other", 1));
            case ARRAY ->
                values(schema.items(), null).stream().<Object>map(List::of).toList();
            case OBJECT ->
                schema.fields().isEmpty() && schema.field("any") instanceof TypeSchema entries
                        ? Stream.of("other", BAD)
                                .<Object>map(
                                        key -> Map.of(key, values(entries, null).getFirst()))
                                .toList()
                        : List.of(ObjectJson.object());
        };
    }

    private void add(String operation, String path, Object value, String label, boolean isPlausible) {
        ArrayNode patch = patch(operation, path);
        ((ObjectNode) patch.get(0)).set("value", ObjectJson.MAPPER.valueToTree(value));
        all.add(new Mutation(patch, label, isPlausible));
    }

    private static ArrayNode patch(String operation, String path) {
        return ObjectJson.array().add(ObjectJson.object().put("op", operation).put("path", path));
    }
}
