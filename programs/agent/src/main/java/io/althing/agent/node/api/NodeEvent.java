package io.althing.agent.node.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;

/// The content of a Kubernetes Event that the node reports. Users see it in `kubectl describe` and
/// `kubectl get events`.
///
/// @param subject the `involvedObject` of the Event
/// @param type `Normal` or `Warning`
public record NodeEvent(ObjectNode subject, String type, String reason, String message) {
    private static final int MESSAGE_LENGTH_MAX = 1024;

    public NodeEvent {
        message = message.substring(0, Math.min(message.length(), MESSAGE_LENGTH_MAX));
    }

    /// Creates an event of the type `Normal` about an object.
    ///
    /// @param fieldPath the affected part, such as `spec.containers{web}`; empty for the whole
    ///     object
    public static NodeEvent normal(JsonNode object, String fieldPath, String reason, String message) {
        return new NodeEvent(reference(object, fieldPath), "Normal", reason, message);
    }

    public static NodeEvent warning(JsonNode object, String fieldPath, String reason, String message) {
        return new NodeEvent(reference(object, fieldPath), "Warning", reason, message);
    }

    private static ObjectNode reference(JsonNode object, String fieldPath) {
        ObjectNode reference = ObjectJson.object()
                .put("apiVersion", object.path("apiVersion").asText())
                .put("kind", object.path("kind").asText())
                .put("namespace", Metadata.namespace(object))
                .put("name", Metadata.name(object))
                .put("uid", Metadata.uid(object))
                .put("fieldPath", fieldPath);
        return ObjectJson.withoutEmptyTexts(reference);
    }
}
