package io.althing.feature.kubernetes.object;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;

/// Reads the `metadata` of an object. For an absent field, the methods return an empty value or 0.
public final class Metadata {
    private Metadata() {}

    /// Returns the object's metadata for modification, and first adds it to the object if it is
    /// absent.
    public static ObjectNode of(ObjectNode object) {
        return object.withObjectProperty("metadata");
    }

    public static String name(JsonNode object) {
        return field(object, "name").asText("");
    }

    public static String namespace(JsonNode object) {
        return field(object, "namespace").asText("");
    }

    public static String uid(JsonNode object) {
        return field(object, "uid").asText("");
    }

    /// Returns the `resourceVersion`, which is the revision of the last change.
    public static long revision(JsonNode object) {
        return field(object, "resourceVersion").asLong();
    }

    public static long generation(JsonNode object) {
        return field(object, "generation").asLong();
    }

    public static long creationMillis(JsonNode object) {
        return Timestamps.millis(field(object, "creationTimestamp"));
    }

    public static boolean isDeleting(JsonNode object) {
        return field(object, "deletionTimestamp").isTextual();
    }

    public static Map<String, String> labels(JsonNode object) {
        return ObjectJson.textMap(field(object, "labels"));
    }

    public static String annotation(JsonNode object, String name) {
        return field(object, "annotations").path(name).asText("");
    }

    public static List<String> finalizers(JsonNode object) {
        return ObjectJson.texts(field(object, "finalizers"));
    }

    public static JsonNode ownerReferences(JsonNode object) {
        return field(object, "ownerReferences");
    }

    private static JsonNode field(JsonNode object, String name) {
        return object.path("metadata").path(name);
    }
}
