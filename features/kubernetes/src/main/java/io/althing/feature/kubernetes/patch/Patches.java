package io.althing.feature.kubernetes.patch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.schema.TypeSchema;

/// Applies JSON patches, merge patches and strategic merge patches. Each method returns a new
/// object, or throws an [ApiStatusException]: 400 for a malformed patch, 422 for a patch that
/// cannot be applied to the object, and 413 if it exceeds the limits of [ValueBudget].
public final class Patches {
    private Patches() {}

    /// Applies a JSON patch (RFC 6902).
    public static ObjectNode json(ObjectNode object, JsonNode patch) {
        return new JsonPatch(object).apply(patch);
    }

    /// Applies a merge patch (RFC 7386).
    public static ObjectNode merge(ObjectNode object, JsonNode patch) {
        return mergeInto(object.deepCopy(), copyOfObject(patch));
    }

    /// Applies a strategic merge patch, which merges lists by the keys that the schema names.
    public static ObjectNode strategic(ObjectNode object, JsonNode patch, TypeSchema schema) {
        return new StrategicPatch().mergeObject(object.deepCopy(), copyOfObject(patch), schema);
    }

    private static ObjectNode copyOfObject(JsonNode patch) {
        if (patch instanceof ObjectNode object) {
            return object.deepCopy();
        }
        throw ApiStatusException.badRequest("error decoding patch: a merge patch must be a JSON object");
    }

    private static ObjectNode mergeInto(ObjectNode target, ObjectNode patch) {
        for (var field : patch.properties()) {
            String name = field.getKey();
            if (field.getValue().isNull()) {
                target.remove(name);
            } else if (field.getValue() instanceof ObjectNode inner) {
                target.set(
                        name, mergeInto(target.get(name) instanceof ObjectNode old ? old : ObjectJson.object(), inner));
            } else {
                target.set(name, field.getValue());
            }
        }
        return target;
    }
}
