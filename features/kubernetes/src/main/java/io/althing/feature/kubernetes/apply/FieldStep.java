package io.althing.feature.kubernetes.apply;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.schema.TypeSchema;
import io.althing.feature.kubernetes.schema.TypeSchema.ValueType;
import io.althing.feature.kubernetes.schema.ValueBudget;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds and parses the steps of a path in `FieldsV1`. The step `f:name` leads to a field,
/// `k:{"name":"a"}` to the list item with these keys, and `v:"a"` to an item of a set. The schema
/// decides whether a value is owned as a whole or part by part.
final class FieldStep {
    /// The step to a list item in which all key fields are missing.
    static final String NO_KEYS = "k:{}";

    private static final int SHOWN_MAX = 400;

    private FieldStep() {}

    static String field(String name) {
        return "f:" + name;
    }

    /// Returns the field name of a step `f:name`, or null for other kinds of step.
    static @Nullable String nameOf(String step) {
        return step.startsWith("f:") ? step.substring(2) : null;
    }

    static boolean isWellFormed(String step) {
        return step.startsWith("f:") || step.startsWith("k:{") || step.startsWith("v:") || step.startsWith("i:");
    }

    /// Returns whether the value is an object or null, and its fields are owned one by one.
    static boolean hasFields(JsonNode value, TypeSchema schema) {
        return (value.isObject() || value.isNull()) && !isAtomic(schema) && schema.type() != ValueType.ARRAY;
    }

    /// Returns whether the value is a list or null, and its items are owned one by one.
    static boolean hasItems(JsonNode value, TypeSchema schema) {
        return (value.isArray() || value.isNull()) && schema.type() == ValueType.ARRAY && !isAtomic(schema);
    }

    static boolean isAtomic(TypeSchema schema) {
        return switch (schema.type()) {
            case OBJECT -> schema.keyword("x-kubernetes-map-type").asText().equals("atomic");
            case ARRAY ->
                switch (schema.keyword("x-kubernetes-list-type").asText()) {
                    case "map", "set" -> false;
                    case "" ->
                        !schema.keyword("x-kubernetes-patch-strategy").asText().contains("merge");
                    default -> true;
                };
            case ANY -> schema.name().endsWith(".RawExtension");
            case STRING, INTEGER, NUMBER, BOOLEAN, INT_OR_STRING, QUANTITY, TIME, MICRO_TIME, BYTES -> true;
        };
    }

    /// Returns the step to each item of a list. If an item lacks a key field, the field's default
    /// is used.
    static List<String> items(JsonNode list, TypeSchema schema) {
        List<String> keys = ObjectJson.texts(schema.keyword("x-kubernetes-list-map-keys"));
        if (keys.isEmpty() && schema.keyword("x-kubernetes-patch-merge-key").isTextual()) {
            keys.add(schema.keyword("x-kubernetes-patch-merge-key").asText());
        }
        keys.sort(null);
        var budget = new ValueBudget("the list with the keys of its items");
        List<String> steps = new ArrayList<>(list.size());
        for (JsonNode item : list) {
            String step = keys.isEmpty() ? "v:" + json(item) : keyed(item, keys, schema.items());
            budget.charge(keys.size() / 4 + step.length() / 16);
            steps.add(step);
        }
        return steps;
    }

    private static String keyed(JsonNode item, List<String> keys, TypeSchema schema) {
        var step = new StringBuilder("k:{");
        for (String key : keys) {
            JsonNode value =
                    item.has(key) ? item.get(key) : schema.fieldOrAny(key).keyword("default");
            if (!value.isMissingNode()) {
                step.append(step.length() > 3 ? "," : "")
                        .append(quoted(key))
                        .append(':')
                        .append(json(value));
            }
        }
        return step.append('}').toString();
    }

    private static String json(JsonNode value) {
        return value.isTextual() ? quoted(value.asText()) : value.isValueNode() ? value.asText() : value.toString();
    }

    static String quoted(String text) {
        var quoted = new StringBuilder(text.length() + 2).append('"');
        JsonStringEncoder.getInstance().quoteAsString(text, quoted);
        return quoted.append('"').toString();
    }

    /// Returns a step in the readable form of error messages: `.name`, `[name="a"]` or `[="a"]`.
    static String describe(String step) {
        String rest = step.substring(2);
        String text = switch (step.charAt(0)) {
            case 'f' -> "." + rest;
            case 'k' -> "[" + rest.replaceAll("^\\{|\\}$", "").replaceAll("(^|,)\"([^\"]*+)\":", "$1$2=") + "]";
            case 'v' -> "[=" + rest + "]";
            default -> "[" + rest + "]";
        };
        return text.length() > SHOWN_MAX ? text.substring(0, SHOWN_MAX) + "..." : text;
    }
}
