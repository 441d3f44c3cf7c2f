package io.althing.feature.kubernetes.service.write;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.feature.kubernetes.object.LabelSelector;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.feature.kubernetes.service.storage.ClusterFailures;
import java.util.List;

/// Implements the subresource `scale`, which reads and writes the number of replicas of an object.
public final class Scales {
    static final String NAME = "scale";
    static final ApiResource TYPE = new ApiResource("autoscaling", "v1", "scales", "Scale", true);

    private Scales() {}

    /// Returns the `Scale` of an object.
    public static ObjectNode of(Resource resource, ObjectNode object) {
        Resource.ScalePaths paths = resource.scale().orElseThrow(ClusterFailures::unknownResource);
        ObjectNode scale = ObjectJson.object().put("kind", TYPE.kind()).put("apiVersion", TYPE.apiVersion());
        for (String field : List.of("name", "namespace", "uid", "resourceVersion", "creationTimestamp")) {
            MetadataRules.copy(object.path("metadata"), field, Metadata.of(scale));
        }
        ObjectNode spec = scale.putObject("spec");
        long replicas = object.at(paths.specReplicas()).asLong();
        if (replicas != 0) {
            spec.put("replicas", replicas);
        }
        ObjectNode status = scale.putObject("status")
                .put("replicas", object.at(paths.statusReplicas()).asLong());
        String selector = paths.selector().isEmpty() ? "" : textOf(object.at(paths.selector()));
        if (!selector.isEmpty()) {
            status.put("selector", selector);
        }
        return scale;
    }

    private static String textOf(JsonNode selector) {
        if (!selector.isObject()) {
            return selector.asText("");
        }
        boolean isPlain = ObjectJson.stream(selector).allMatch(JsonNode::isTextual);
        return (isPlain ? LabelSelector.ofLabels(selector) : LabelSelector.of(selector)).toString();
    }

    /// Returns a copy of an object with the replicas of a `Scale`.
    static ObjectNode apply(Resource resource, ObjectNode object, ObjectNode scale) {
        long replicas = scale.at("/spec/replicas").asLong();
        if (replicas < 0) {
            throw ApiStatusException.invalid(
                    TYPE,
                    Metadata.name(object),
                    List.of(FieldError.invalid("spec.replicas", replicas, "must be greater than or equal to 0")));
        }
        String pointer =
                resource.scale().orElseThrow(ClusterFailures::unknownResource).specReplicas();
        int last = pointer.lastIndexOf('/');
        ObjectNode copy = object.deepCopy();
        copy.withObject(pointer.substring(0, last)).put(pointer.substring(last + 1), replicas);
        return copy;
    }
}
