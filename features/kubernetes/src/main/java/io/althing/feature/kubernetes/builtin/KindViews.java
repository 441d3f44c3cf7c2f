package io.althing.feature.kubernetes.builtin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.builtin.defaults.AutoscalerViews;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.schema.TypeSchema;
import java.util.List;

/// Converts the two built-in kinds that are served in two API versions: Event and
/// HorizontalPodAutoscaler.
final class KindViews {
    /// Pairs of names: a field of a core Event, followed by the name of that field in
    /// `events.k8s.io`.
    private static final List<String> EVENT_FIELDS = List.of(
            "message",
            "note",
            "involvedObject",
            "regarding",
            "reportingComponent",
            "reportingController",
            "source",
            "deprecatedSource",
            "firstTimestamp",
            "deprecatedFirstTimestamp",
            "lastTimestamp",
            "deprecatedLastTimestamp",
            "count",
            "deprecatedCount");

    private KindViews() {}

    static ObjectNode convert(ObjectNode object, ApiResource target) {
        if (object.path("apiVersion").asText(target.apiVersion()).equals(target.apiVersion())) {
            return object;
        }
        ObjectNode converted = object.deepCopy().put("apiVersion", target.apiVersion());
        if (target.kind().equals("Event")) {
            int from = target.group().isEmpty() ? 1 : 0;
            for (int i = 0; i < EVENT_FIELDS.size(); i += 2) {
                JsonNode value = converted.remove(EVENT_FIELDS.get(i + from));
                if (value != null) {
                    converted.set(EVENT_FIELDS.get(i + 1 - from), value);
                }
            }
        } else if (target.version().equals("v1")) {
            AutoscalerViews.toVersion1(converted);
        } else {
            AutoscalerViews.toVersion2(converted);
        }
        return TypeSchema.published(target.apiVersion(), target.kind()).decode(converted, _ -> {});
    }
}
