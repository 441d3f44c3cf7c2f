package io.althing.feature.kubernetes.service.write;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.LocalObjects;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.feature.kubernetes.object.LabelSelector;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.util.List;

/// Holds an eviction against the PodDisruptionBudgets of its pod. Their status is not used: the pods are counted, and
/// two evictions at the same moment may both be allowed.
final class DisruptionBudgets {
    private static final ApiResource TYPE =
            new ApiResource("policy", "v1", "poddisruptionbudgets", "PodDisruptionBudget", true);

    private DisruptionBudgets() {}

    /// @throws ApiStatusException with the code 429 if too few pods would be ready without this one
    static void check(LocalObjects objects, ObjectNode pod) {
        String namespace = Metadata.namespace(pod);
        for (ObjectNode budget : isReady(pod) ? objects.list(TYPE, namespace) : List.<ObjectNode>of()) {
            JsonNode spec = budget.path("spec");
            LabelSelector selector = LabelSelector.of(spec.path("selector"));
            if (!spec.hasNonNull("selector") || !selector.selects(pod)) {
                continue;
            }
            List<ObjectNode> pods = objects.list(ApiResource.PODS, namespace).stream()
                    .filter(selector::selects)
                    .toList();
            long ready = pods.stream().filter(DisruptionBudgets::isReady).count();
            long needed = spec.hasNonNull("maxUnavailable")
                    ? pods.size() - amount(spec.path("maxUnavailable"), pods.size())
                    : amount(spec.path("minAvailable"), pods.size());
            if (ready <= needed) {
                String why = "The disruption budget " + Metadata.name(budget) + " needs " + needed
                        + " healthy pods and has " + ready + " currently";
                throw new ApiStatusException(
                                429,
                                "TooManyRequests",
                                "Cannot evict pod as it would violate the pod's disruption budget.")
                        .causedBy(List.of(new FieldError("DisruptionBudget", "", why)));
            }
        }
    }

    private static boolean isReady(ObjectNode pod) {
        return !Metadata.isDeleting(pod)
                && ObjectJson.stream(pod.at("/status/conditions"))
                        .anyMatch(each -> each.path("type").asText().equals("Ready")
                                && each.path("status").asText().equals("True"));
    }

    /// Returns a number, or a percentage of all, rounded up.
    private static long amount(JsonNode value, int all) {
        String text = value.asText("");
        return text.matches("[0-9]{1,3}%")
                ? Math.ceilDiv(Long.parseLong(text.replace("%", "")) * all, 100)
                : value.asLong();
    }
}
