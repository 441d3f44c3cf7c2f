package io.althing.feature.kubernetes.builtin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.LocalObjects;
import io.althing.feature.kubernetes.builtin.defaults.KindDefaults;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.resource.Admission;
import io.althing.feature.kubernetes.resource.ObjectWrite;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Gives a new pod the priority of its PriorityClass, or of the class that is the global default.
public record PodPriorities(LocalObjects objects) implements Admission {
    private static final ApiResource CLASSES =
            new ApiResource("scheduling.k8s.io", "v1", "priorityclasses", "PriorityClass", false);

    /// The priorities of the two system classes. Every Kubernetes cluster has them, so Helm charts
    /// use them without creating them.
    private static final Map<String, Long> SYSTEM =
            Map.of("system-cluster-critical", 2_000_000_000L, "system-node-critical", 2_000_001_000L);

    @Override
    public CompletionStage<ObjectNode> mutate(ObjectWrite write, ObjectNode object) {
        if (!write.type().equals(ApiResource.PODS)
                || !write.subresource().isEmpty()
                || write.operation() == ObjectWrite.Operation.DELETE) {
            return CompletableFuture.completedFuture(object);
        }
        ObjectNode pod = object.deepCopy();
        ObjectNode spec = pod.withObjectProperty("spec");
        ObjectNode old = write.old();
        if (old != null) {
            List.of("priority", "preemptionPolicy")
                    .forEach(each ->
                            KindDefaults.fill(spec, each, old.path("spec").path(each)));
            return CompletableFuture.completedFuture(pod);
        }
        String name = spec.path("priorityClassName").asText("");
        JsonNode found = (name.isEmpty()
                        ? objects.list(CLASSES, "").stream()
                                .filter(each -> each.path("globalDefault").asBoolean())
                                .min(Comparator.comparingLong(
                                        each -> each.path("value").asLong()))
                        : objects.find(CLASSES, "", name))
                .orElseGet(ObjectJson::object);
        long priority = SYSTEM.getOrDefault(name, found.path("value").asLong());
        if (found.isEmpty() && !name.isEmpty() && !SYSTEM.containsKey(name)) {
            return refuse(pod, "no PriorityClass with name " + name + " was found");
        } else if (spec.path("priority").asLong(priority) != priority) {
            return refuse(
                    pod,
                    "the integer value of priority (" + spec.get("priority")
                            + ") must not be provided in pod spec; priority admission controller computed " + priority
                            + " from the given PriorityClass name");
        }
        KindDefaults.fill(
                spec.put("priority", priority),
                "priorityClassName",
                found.path("metadata").path("name"));
        String policy = found.path("preemptionPolicy").asText("PreemptLowerPriority");
        if (!spec.path("preemptionPolicy").asText(policy).equals(policy)) {
            return refuse(pod, "preemptionPolicy must not be provided in pod spec; its PriorityClass has " + policy);
        }
        spec.put("preemptionPolicy", policy);
        return CompletableFuture.completedFuture(pod);
    }

    private static CompletionStage<ObjectNode> refuse(JsonNode pod, String why) {
        return CompletableFuture.failedFuture(ApiStatusException.forbidden(ApiResource.PODS, Metadata.name(pod), why));
    }
}
