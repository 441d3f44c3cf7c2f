package io.althing.feature.kubernetes.service.write;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.NameFormat;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.Timestamps;
import java.util.List;

/// Implements the subresource `binding`, which assigns a pod to a node.
final class PodBindings {
    private static final ApiResource TYPE = new ApiResource("", "v1", "bindings", "Binding", true);

    private PodBindings() {}

    /// Returns a copy of the pod that is assigned to the node that a `Binding` names.
    static ObjectNode bind(WriteTarget target, ObjectNode binding) {
        String name = target.key().name();
        String node = binding.at("/target/name").asText("");
        String kind = binding.at("/target/kind").asText("");
        if (!kind.isEmpty() && !kind.equals("Node")) {
            throw ApiStatusException.invalid(
                    TYPE, name, List.of(FieldError.unsupported("target.kind", kind, List.of("Node", "<empty>"))));
        } else if (!NameFormat.DNS_SUBDOMAIN.errors(node).isEmpty()) {
            throw ApiStatusException.invalid(
                    TYPE, name, List.of(FieldError.invalid("target.name", node, "must be the name of a node")));
        }
        ObjectNode pod = target.existing().deepCopy();
        target.checkPrecondition("UID", binding.at("/metadata/uid"), pod.at("/metadata/uid"));
        target.checkPrecondition(
                "ResourceVersion", binding.at("/metadata/resourceVersion"), pod.at("/metadata/resourceVersion"));
        String assigned = pod.at("/spec/nodeName").asText("");
        if (Metadata.isDeleting(pod)) {
            throw target.conflict("pod " + name + " is being deleted, cannot be assigned to a host");
        } else if (!assigned.isEmpty()) {
            throw target.conflict("pod " + name + " is already assigned to node \"" + assigned + "\"");
        } else if (!pod.at("/spec/schedulingGates").isEmpty()) {
            throw target.conflict("pod " + name + " has non-empty .spec.schedulingGates");
        }
        pod.withObjectProperty("spec").put("nodeName", node);
        ObjectNode status = pod.withObjectProperty("status");
        status.remove("nominatedNodeName");
        var others = ObjectJson.stream(status.path("conditions"))
                .filter(each -> !each.path("type").asText().equals("PodScheduled"))
                .toList();
        status.putArray("conditions")
                .addAll(others)
                .addObject()
                .put("type", "PodScheduled")
                .put("status", "True")
                .putNull("lastProbeTime")
                .put("lastTransitionTime", Timestamps.seconds(target.nowMillis()));
        return pod;
    }
}
