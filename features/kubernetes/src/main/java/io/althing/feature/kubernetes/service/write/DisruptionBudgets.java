package io.althing.feature.kubernetes.service.write;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.LocalObjects;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.DisruptionRules;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.feature.kubernetes.object.LabelSelector;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.Timestamps;
import io.althing.store.module.ClusterTime;
import java.util.Iterator;
import java.util.List;

/// Checks an eviction against the PodDisruptionBudgets of its pod, by counting the ready pods.
///
/// A drain evicts many pods concurrently. So each eviction first records its pod in the budget's
/// `status.disruptedPods`, with a conditional write. Later evictions do not count that pod as
/// ready.
final class DisruptionBudgets {
    private DisruptionBudgets() {}

    /// Returns the budgets that protect a pod. A running pod that is not ready may be about to
    /// become ready, so it is protected too, unless the budget says otherwise.
    static List<ObjectNode> of(LocalObjects objects, ObjectNode pod) {
        boolean isRunning =
                !Metadata.isDeleting(pod) && pod.at("/status/phase").asText().equals("Running");
        return !isReady(pod) && !isRunning
                ? List.of()
                : objects.list(ApiResource.DISRUPTION_BUDGETS, Metadata.namespace(pod)).stream()
                        .filter(budget -> DisruptionRules.selects(budget, pod))
                        .filter(budget -> isReady(pod)
                                || !budget.at("/spec/unhealthyPodEvictionPolicy")
                                        .asText()
                                        .equals("AlwaysAllow"))
                        .toList();
    }

    /// Returns a copy of a budget with the pod added to `status.disruptedPods`.
    ///
    /// @throws ApiStatusException 429 if too few pods would be ready without this pod
    static ObjectNode charge(LocalObjects objects, ObjectNode budget, ObjectNode pod, ClusterTime time) {
        long nowMillis = time.dateMillis();
        JsonNode spec = budget.path("spec");
        Iterator<ObjectNode> pods = objects.scan(ApiResource.PODS, Metadata.namespace(pod))
                .filter(LabelSelector.of(spec.path("selector"))::selects)
                .iterator();
        ObjectNode charged = budget.deepCopy();
        ObjectNode entries = charged.withObjectProperty("status").putObject("disruptedPods");
        entries.put(Metadata.name(pod), Timestamps.seconds(nowMillis));
        long othersReady = 0;
        int selected = 0;
        while (pods.hasNext()) {
            ObjectNode other = pods.next();
            selected++;
            String name = Metadata.name(other);
            if (!isReady(other) || name.equals(Metadata.name(pod))) {
                continue;
            }
            if (DisruptionRules.isDisrupted(budget, other, time)) {
                entries.set(name, budget.at("/status/disruptedPods").path(name));
            } else {
                othersReady++;
            }
        }
        long needed = DisruptionRules.desiredHealthy(budget, selected);
        if (othersReady < needed) {
            long ready = othersReady + (isReady(pod) ? 1 : 0);
            String why = "The disruption budget " + Metadata.name(budget) + " needs " + needed
                    + " healthy pods and has " + ready + " currently";
            throw new ApiStatusException(
                            429, "TooManyRequests", "Cannot evict pod as it would violate the pod's disruption budget.")
                    .causedBy(List.of(new FieldError("DisruptionBudget", "", why)));
        }
        return charged;
    }

    private static boolean isReady(ObjectNode pod) {
        return !Metadata.isDeleting(pod)
                && ObjectJson.stream(pod.at("/status/conditions"))
                        .anyMatch(each -> each.path("type").asText().equals("Ready")
                                && each.path("status").asText().equals("True"));
    }
}
