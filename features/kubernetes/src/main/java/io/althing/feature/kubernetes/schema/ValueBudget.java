package io.althing.feature.kubernetes.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.store.data.Limit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Counts the values that one step of a request makes or moves. Aliases, copies and defaults let a
/// short request stand for any amount, so the size of the request is no limit. One thread.
public final class ValueBudget {
    @Limit(of = "values in a Kubernetes object, or that a patch handles; 16 characters count as one")
    public static final int VALUES_MAX = 500_000;

    /// Less than the parser's limit, as managed fields and lists put the object at a lower level.
    @Limit(of = "nesting of a Kubernetes object")
    public static final int DEPTH_MAX = 150;

    private static final int CHARACTERS_PER_VALUE = 16;

    private final String subject;
    private long left = VALUES_MAX;

    /// @param subject of the error, such as "the patch"
    public ValueBudget(String subject) {
        this.subject = subject;
    }

    /// @throws ApiStatusException 413 at the limit
    public void charge(long values) {
        left -= values;
        if (left < 0) {
            throw new ApiStatusException(
                    413,
                    "RequestEntityTooLarge",
                    subject + " is too large: the limit is " + VALUES_MAX + " values. Divide it into smaller ones");
        }
    }

    /// @throws ApiStatusException 400 at the limit
    public void checkDepth(int depth) {
        if (depth > DEPTH_MAX) {
            throw ApiStatusException.badRequest(subject + " is nested more than " + DEPTH_MAX + " levels deep");
        }
    }

    /// Returns a copy with sorted keys, in which whole numbers are integers.
    ///
    /// @param depth at which the copy will be
    public JsonNode copy(JsonNode value, int depth) {
        checkDepth(depth);
        charge(1);
        if (value.isObject()) {
            ObjectNode copy = ObjectJson.object();
            for (var field : sortedFields(value)) {
                charge(field.getKey().length() / CHARACTERS_PER_VALUE);
                copy.set(field.getKey(), copy(field.getValue(), depth + 1));
            }
            return copy;
        }
        if (value.isArray()) {
            ArrayNode copy = ObjectJson.array();
            value.forEach(item -> copy.add(copy(item, depth + 1)));
            return copy;
        }
        if (value.isTextual()) {
            charge(value.asText().length() / CHARACTERS_PER_VALUE);
        }
        return value.isNumber() && !value.isLong() ? number(value) : value;
    }

    private JsonNode number(JsonNode value) {
        if (!Double.isFinite(value.asDouble())) {
            throw ApiStatusException.badRequest(subject + " has a number that is out of range");
        }
        return value.canConvertToExactIntegral() && value.canConvertToLong() ? LongNode.valueOf(value.asLong()) : value;
    }

    static List<Map.Entry<String, JsonNode>> sortedFields(JsonNode object) {
        List<Map.Entry<String, JsonNode>> fields = new ArrayList<>(object.properties());
        fields.sort(Map.Entry.comparingByKey());
        return fields;
    }
}
