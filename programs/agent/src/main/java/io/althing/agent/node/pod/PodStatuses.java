package io.althing.agent.node.pod;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.AssignedPorts;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.Timestamps;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Computes the `status` of a pod from the statuses of its containers. Conditions that other
/// controllers have set are kept.
final class PodStatuses {
    /// Why the node has stopped a pod, which then counts as failed.
    record Failure(String reason, String message) {}

    /// How far a pod has come in its life cycle.
    ///
    /// @param isFinished whether no container of the pod will run again
    /// @param failure null unless the pod has exceeded its deadline or a limit
    record Progress(
            long startMillis,
            boolean isPrepared,
            boolean isInitialized,
            boolean isStopping,
            boolean isFinished,
            @Nullable Failure failure) {}

    private final ObjectNode pod;
    private final List<ContainerWorker> inits;
    private final List<ContainerWorker> containers;
    private final Progress progress;
    private final ObjectNode status;

    PodStatuses(ObjectNode pod, List<ContainerWorker> inits, List<ContainerWorker> containers, Progress progress) {
        this.pod = pod;
        this.inits = inits;
        this.containers = containers;
        this.progress = progress;
        this.status = pod.deepCopy().withObjectProperty("status");
    }

    /// @param podAddress empty if the pod has no address yet
    ObjectNode status(String address, String podAddress, Map<Integer, Integer> ports) {
        String phase = phase();
        status.put("phase", phase).put("observedGeneration", Metadata.generation(pod));
        status.put("startTime", Timestamps.seconds(progress.startMillis)).put("hostIP", address);
        status.putArray("hostIPs").addObject().put("ip", address);
        if (podAddress.isEmpty()) {
            status.remove(List.of("podIP", "podIPs"));
        } else {
            status.put("podIP", podAddress).putArray("podIPs").addObject().put("ip", podAddress);
        }
        if (progress.failure != null) {
            status.put("reason", progress.failure.reason).put("message", progress.failure.message);
        }
        condition("PodReadyToStartContainers", progress.isPrepared && !progress.isFinished, "", "");
        List<String> incomplete =
                names(each -> !progress.isInitialized && inits.contains(each) && !each.isInitialized());
        condition(
                "Initialized",
                incomplete.isEmpty(),
                "ContainersNotInitialized",
                "containers with incomplete status: " + text(incomplete));
        addReadiness(phase);
        if (!ports.isEmpty()) {
            condition(AssignedPorts.CONDITION, true, "", "").put("message", AssignedPorts.message(ports));
        }
        addContainers("initContainerStatuses", inits);
        addContainers("containerStatuses", containers);
        return status;
    }

    private String phase() {
        if (progress.isFinished) {
            return progress.failure == null
                            && containers.stream().allMatch(each -> each.state().hasSucceeded())
                    ? "Succeeded"
                    : "Failed";
        }
        return containers.stream().allMatch(each -> each.state().hasRun()) ? "Running" : "Pending";
    }

    private void addReadiness(String phase) {
        List<String> unready = names(each ->
                each.isLongRunning() && (progress.isStopping || !each.state().is("ready")));
        String reason =
                !progress.isFinished ? "ContainersNotReady" : phase.equals("Failed") ? "PodFailed" : "PodCompleted";
        String message = progress.isFinished ? "" : "containers with unready status: " + text(unready);
        Optional<String> closedGate = ObjectJson.stream(pod.at("/spec/readinessGates"))
                .map(gate -> gate.path("conditionType").asText())
                .filter(type -> find(type)
                        .filter(each -> each.path("status").asText().equals("True"))
                        .isEmpty())
                .findFirst();
        if (unready.isEmpty() && closedGate.isPresent()) {
            condition(
                    "Ready",
                    false,
                    "ReadinessGatesNotReady",
                    "the status of pod readiness gate \"" + closedGate.get() + "\" is not \"True\"");
        } else {
            condition("Ready", unready.isEmpty(), reason, message);
        }
        condition("ContainersReady", unready.isEmpty(), reason, message);
    }

    private List<String> names(Predicate<ContainerWorker> filter) {
        return Stream.concat(inits.stream(), containers.stream())
                .filter(filter)
                .map(ContainerWorker::name)
                .toList();
    }

    private static String text(List<String> names) {
        return "[" + String.join(" ", names) + "]";
    }

    private Optional<ObjectNode> find(String type) {
        return ObjectJson.stream(status.path("conditions"))
                .filter(each -> each.path("type").asText().equals(type))
                .map(ObjectNode.class::cast)
                .findFirst();
    }

    /// Sets a condition of the pod and returns it. The reason and the message are stored only if
    /// the condition is false.
    private ObjectNode condition(String type, boolean isTrue, String reason, String message) {
        ObjectNode condition = find(type)
                .orElseGet(
                        () -> status.withArrayProperty("conditions").addObject().put("type", type));
        String value = isTrue ? "True" : "False";
        if (!condition.path("status").asText().equals(value)) {
            condition.put("status", value).put("lastTransitionTime", Timestamps.seconds(System.currentTimeMillis()));
        }
        condition.put("reason", isTrue ? "" : reason).put("message", isTrue ? "" : message);
        return ObjectJson.withoutEmptyTexts(condition);
    }

    private void addContainers(String field, List<ContainerWorker> workers) {
        if (!workers.isEmpty()) {
            status.putArray(field)
                    .addAll(workers.stream()
                            .<JsonNode>map(each -> each.state().status())
                            .toList());
        }
    }
}
