package io.althing.feature.kubernetes.controller;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.Timestamps;

/// Reads and writes the list `conditions` of a status.
public final class StatusConditions {
    private StatusConditions() {}

    /// Returns the condition of a type, or a missing node.
    public static JsonNode find(JsonNode status, String type) {
        for (JsonNode condition : status.path("conditions")) {
            if (condition.path("type").asText().equals(type)) {
                return condition;
            }
        }
        return MissingNode.getInstance();
    }

    public static boolean isTrue(JsonNode status, String type) {
        return find(status, type).path("status").asText().equals("True");
    }

    /// Adds or updates a condition, and returns it. Its `lastTransitionTime` is updated only if its
    /// value changes.
    ///
    /// @param value `True`, `False` or `Unknown`
    public static ObjectNode set(
            ObjectNode status, String type, String value, String reason, String message, long nowMillis) {
        ObjectNode condition = find(status, type) instanceof ObjectNode found
                ? found
                : status.withArrayProperty("conditions").addObject().put("type", type);
        if (!condition.path("status").asText().equals(value)) {
            condition.put("status", value).put("lastTransitionTime", Timestamps.seconds(nowMillis));
        }
        return condition.put("reason", reason).put("message", message);
    }

    public static void remove(ObjectNode status, String type) {
        if (status.withArrayProperty("conditions")
                .removeIf(each -> each.path("type").asText().equals(type))
                .isEmpty()) {
            status.remove("conditions");
        }
    }

    /// Returns a copy of an object's status that the caller may modify.
    public static ObjectNode statusOf(JsonNode object) {
        return object.path("status") instanceof ObjectNode status ? status.deepCopy() : ObjectJson.object();
    }

    /// Sets a count in a status, or removes the field if the count is 0, as Kubernetes does for
    /// most counts.
    public static void count(ObjectNode status, String field, long count) {
        if (count == 0) {
            status.remove(field);
        } else {
            status.put(field, count);
        }
    }
}
