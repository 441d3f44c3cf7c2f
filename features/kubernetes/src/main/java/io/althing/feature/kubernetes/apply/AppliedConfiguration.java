package io.althing.feature.kubernetes.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.schema.TypeSchema;
import io.althing.feature.kubernetes.schema.ValueBudget;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/// Checks that an applied configuration matches its schema. Unlike other writes, an apply rejects
/// an unknown field instead of dropping it, because its manager would otherwise own a field that
/// does not exist.
final class AppliedConfiguration {
    private final List<String> steps = new ArrayList<>();
    private final JsonNode config;

    private AppliedConfiguration(JsonNode config) {
        this.config = config;
    }

    /// Checks a configuration, and returns a copy of it.
    ///
    /// @throws ApiStatusException 400 with the path of the first value that does not match the
    ///     schema
    static ObjectNode checked(JsonNode config, String apiVersion, String kind, TypeSchema schema) {
        if (!config.path("apiVersion").asText().equals(apiVersion)
                || !config.path("kind").asText().equals(kind)) {
            throw ApiStatusException.badRequest("invalid object type: an applied configuration needs apiVersion: "
                    + apiVersion + " and kind: " + kind);
        }
        if (config.path("metadata").hasNonNull("managedFields")) {
            throw ApiStatusException.badRequest("metadata.managedFields must be nil");
        }
        var copy = (ObjectNode) new ValueBudget("the applied configuration").copy(config, 0);
        new AppliedConfiguration(copy).check(copy, schema);
        return copy;
    }

    private void check(JsonNode value, TypeSchema schema) {
        String expected = switch (schema.type()) {
            case OBJECT -> value.isObject() ? null : "map";
            case ARRAY -> value.isArray() ? null : "list";
            case STRING, BYTES -> value.isTextual() ? null : "string";
            case INTEGER, NUMBER -> value.isNumber() ? null : "numeric (int or float)";
            case BOOLEAN -> value.isBoolean() ? null : "boolean";
            case INT_OR_STRING, QUANTITY, TIME, MICRO_TIME -> value.isValueNode() ? null : "any scalar";
            case ANY -> null;
        };
        if (expected != null && !value.isNull()) {
            throw invalid("expected " + expected + ", got "
                    + value.getNodeType().name().toLowerCase(Locale.ROOT));
        }
        for (var field : value.properties()) {
            steps.add(FieldStep.field(field.getKey()));
            TypeSchema part = schema.field(field.getKey());
            if (part == null && !schema.fields().isEmpty()) {
                throw invalid("field not declared in schema");
            }
            check(field.getValue(), part == null ? TypeSchema.ANY : part);
            steps.removeLast();
        }
        if (value.isArray()) {
            checkItems(value, schema);
        }
    }

    private void checkItems(JsonNode list, TypeSchema schema) {
        List<String> keys = FieldStep.hasItems(list, schema) ? FieldStep.items(list, schema) : null;
        Set<String> seen = new HashSet<>();
        for (int i = 0; i < list.size(); i++) {
            String step = keys == null ? "i:" + i : keys.get(i);
            if (keys != null && (list.get(i).isNull() || step.equals(FieldStep.NO_KEYS))) {
                throw invalid(
                        "element " + i + ": associative list has an element that is null or omits all key fields");
            }
            if (!seen.add(step)) {
                throw invalid("duplicate entries for key " + FieldStep.describe(step));
            }
            steps.add(step);
            check(list.get(i), schema.items());
            steps.removeLast();
        }
    }

    private ApiStatusException invalid(String cause) {
        String apiVersion = config.path("apiVersion").asText();
        return ApiStatusException.badRequest("failed to create typed patch object (%s/%s; %s, Kind=%s): %s: %s"
                .formatted(
                        Metadata.namespace(config),
                        Metadata.name(config),
                        apiVersion.contains("/") ? apiVersion : "/" + apiVersion,
                        config.path("kind").asText(),
                        steps.stream().map(FieldStep::describe).collect(Collectors.joining()),
                        cause));
    }
}
