package io.althing.feature.kubernetes.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.schema.TypeSchema;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Handles the annotation `last-applied-configuration` of kubectl's client-side apply. With it,
/// kubectl can switch to server-side apply without conflicting with its own earlier writes, and can
/// later switch back.
final class LastApplied {
    static final String MANAGER = "kubectl";
    private static final String ANNOTATION = "kubectl.kubernetes.io/last-applied-configuration";
    private static final int ANNOTATIONS_CHARACTERS_MAX = 256 << 10;

    private LastApplied() {}

    /// Returns the fields whose live value still equals the value in the annotation.
    static FieldSet unchangedFields(ObjectNode live, TypeSchema schema) {
        try {
            JsonNode last = AppliedConfiguration.checked(
                    ObjectJson.parse(Metadata.annotation(live, ANNOTATION).getBytes(StandardCharsets.UTF_8)),
                    live.path("apiVersion").asText(),
                    live.path("kind").asText(),
                    schema);
            FieldChanges changes = FieldChanges.between(last, live, schema, List.of());
            return StructuredMerge.fieldsOf(last, schema)
                    .minus(changes.written())
                    .minus(changes.removed());
        } catch (ApiStatusException e) {
            // The annotation is missing or invalid, so no field is exempt from conflicts.
            return FieldSet.EMPTY;
        }
    }

    /// Updates the annotation to the given configuration, if the object has the annotation. The
    /// object is modified in place.
    static void renew(ObjectNode object, ObjectNode config) {
        if (Metadata.annotation(object, ANNOTATION).isEmpty()) {
            return;
        }
        ObjectNode copy = config.deepCopy();
        if (copy.at("/metadata/annotations") instanceof ObjectNode applied) {
            applied.remove(ANNOTATION);
        }
        ObjectNode annotations =
                Metadata.of(object).withObjectProperty("annotations").put(ANNOTATION, copy + "\n");
        if (annotations.properties().stream()
                        .mapToLong(each -> each.getKey().length()
                                + each.getValue().asText().length())
                        .sum()
                > ANNOTATIONS_CHARACTERS_MAX) {
            annotations.remove(ANNOTATION);
        }
    }
}
