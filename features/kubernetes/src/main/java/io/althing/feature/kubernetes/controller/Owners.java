package io.althing.feature.kubernetes.controller;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.Metadata;
import java.util.Set;

/// Reads and writes `metadata.ownerReferences`.
public final class Owners {
    private Owners() {}

    /// Returns the reference to the object's controller, or a missing node.
    public static JsonNode controllerOf(JsonNode object) {
        for (JsonNode owner : Metadata.ownerReferences(object)) {
            if (owner.path("controller").asBoolean()) {
                return owner;
            }
        }
        return MissingNode.getInstance();
    }

    /// Makes `owner` the controller of an object. The object is modified in place and returned.
    public static ObjectNode adopt(ObjectNode object, JsonNode owner) {
        Metadata.of(release(object, Set.of(Metadata.uid(owner))))
                .withArrayProperty("ownerReferences")
                .addObject()
                .put("apiVersion", owner.path("apiVersion").asText())
                .put("kind", owner.path("kind").asText())
                .put("name", Metadata.name(owner))
                .put("uid", Metadata.uid(owner))
                .put("controller", true)
                .put("blockOwnerDeletion", true);
        return object;
    }

    /// Removes an object's references to the given owners. The object is modified in place and
    /// returned.
    public static ObjectNode release(ObjectNode object, Set<String> ownerUids) {
        ArrayNode owners = Metadata.of(object).withArrayProperty("ownerReferences");
        if (owners.removeIf(owner -> ownerUids.contains(owner.path("uid").asText()))
                .isEmpty()) {
            Metadata.of(object).remove("ownerReferences");
        }
        return object;
    }
}
