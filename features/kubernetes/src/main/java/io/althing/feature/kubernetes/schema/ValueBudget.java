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

/// Limits the number of JSON values that one step of a request creates or moves. Limiting the size
/// of the request is not enough, because YAML aliases, copies and defaults can expand a short
/// request without bound. Not thread-safe.
public final class ValueBudget {
    @Limit(
            of = "values in a Kubernetes object, or that a patch handles; 16 characters count as one",
            per = Limit.Per.REQUEST)
    public static final int VALUES_MAX = 500_000;

    /// The maximum nesting depth of an object. It is lower than the JSON parser's limit, because
    /// `managedFields` and list responses add some levels around an object's fields.
    @Limit(of = "nesting of a Kubernetes object", per = Limit.Per.REQUEST)
    public static final int DEPTH_MAX = 150;

    private static final int CHARACTERS_PER_VALUE = 16;

    private final String subject;
    private long left = VALUES_MAX;

    /// @param subject what the error message calls the input, such as "the patch"
    public ValueBudget(String subject) {
        this.subject = subject;
    }

    /// Counts values against the budget.
    ///
    /// @throws ApiStatusException 413 if the budget is exceeded
    public void charge(long values) {
        left -= values;
        if (left < 0) {
            throw new ApiStatusException(
                    413,
                    "RequestEntityTooLarge",
                    subject + " is too large: the limit is " + VALUES_MAX + " values. Divide it into smaller ones");
        }
    }

    /// Checks a nesting depth.
    ///
    /// @throws ApiStatusException 400 if the depth exceeds [#DEPTH_MAX]
    public void checkDepth(int depth) {
        if (depth > DEPTH_MAX) {
            throw ApiStatusException.badRequest(subject + " is nested more than " + DEPTH_MAX + " levels deep");
        }
    }

    /// Returns a deep copy of a value, and charges the budget for it. In the copy, keys are sorted
    /// and whole numbers are integers.
    ///
    /// @param depth the nesting depth at which the copy will be placed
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
