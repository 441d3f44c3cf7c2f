package io.althing.feature.kubernetes.controller.workload;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.StatusConditions;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.Timestamps;
import io.althing.store.module.ClusterTime;
import java.util.List;
import java.util.stream.Stream;

/// Computes the status of a Deployment, with the reasons and messages that Kubernetes' clients know.
final class RolloutStatus {
    private static final String PROGRESSING = "Progressing";
    private static final String UPDATED = "ReplicaSetUpdated";
    private static final String COMPLETE = "NewReplicaSetAvailable";

    private RolloutStatus() {}

    /// Returns the new status of a Deployment.
    ///
    /// @param sets the ReplicaSets of the Deployment; the last one has the current template
    static ObjectNode of(ObjectNode deployment, List<ObjectNode> sets, ClusterTime time) {
        long nowMillis = time.dateMillis();
        ObjectNode status =
                StatusConditions.statusOf(deployment).put("observedGeneration", Metadata.generation(deployment));
        for (String count : List.of("replicas", "readyReplicas", "availableReplicas")) {
            StatusConditions.count(status, count, sum(sets, "status", count));
        }
        long available = status.path("availableReplicas").asLong();
        StatusConditions.count(
                status,
                "updatedReplicas",
                sets.getLast().path("status").path("replicas").asLong());
        StatusConditions.count(status, "unavailableReplicas", Math.max(0, sum(sets, "spec", "replicas") - available));
        var sizes = RolloutSizes.of(deployment);
        if (available >= sizes.replicas() - sizes.unavailable()) {
            set(
                    status,
                    "Available",
                    "True",
                    "MinimumReplicasAvailable",
                    "Deployment has minimum availability.",
                    nowMillis);
        } else {
            set(
                    status,
                    "Available",
                    "False",
                    "MinimumReplicasUnavailable",
                    "Deployment does not have minimum availability.",
                    nowMillis);
        }
        setProgress(deployment, status, "ReplicaSet \"" + Metadata.name(sets.getLast()) + "\" ", time);
        sets.reversed().stream()
                .map(set -> StatusConditions.find(set.path("status"), "ReplicaFailure"))
                .filter(JsonNode::isObject)
                .findFirst()
                .ifPresentOrElse(
                        failure -> set(
                                status,
                                "ReplicaFailure",
                                "True",
                                failure.path("reason").asText(),
                                failure.path("message").asText(),
                                nowMillis),
                        () -> StatusConditions.remove(status, "ReplicaFailure"));
        return status;
    }

    private static long sum(List<ObjectNode> sets, String part, String field) {
        return sets.stream()
                .mapToLong(set -> set.path(part).path(field).asLong())
                .sum();
    }

    /// Updates the condition `Progressing`.
    ///
    /// @param subject the start of the condition's message. It names the current ReplicaSet, and so
    ///     shows whether an existing condition belongs to this rollout
    private static void setProgress(ObjectNode deployment, ObjectNode status, String subject, ClusterTime time) {
        long nowMillis = time.dateMillis();
        JsonNode before = StatusConditions.find(status, PROGRESSING);
        boolean isSameRollout = before.path("message").asText().startsWith(subject);
        if (deployment.path("spec").path("paused").asBoolean()) {
            set(status, PROGRESSING, "Unknown", "DeploymentPaused", "Deployment is paused", nowMillis);
        } else if (isComplete(deployment, status)
                || isSameRollout && before.path("reason").asText().equals(COMPLETE) && oldPods(status) == 0) {
            set(status, PROGRESSING, "True", COMPLETE, subject + "has successfully progressed.", nowMillis);
        } else if (!isSameRollout || hasProgressed(deployment.path("status"), status)) {
            set(status, PROGRESSING, "True", UPDATED, subject + "is progressing.", nowMillis)
                    .put("lastUpdateTime", Timestamps.seconds(nowMillis));
        } else if (deadlineMillis(deployment, status, time) <= nowMillis) {
            set(
                    status,
                    PROGRESSING,
                    "False",
                    "ProgressDeadlineExceeded",
                    subject + "has timed out progressing.",
                    nowMillis);
        }
    }

    private static long oldPods(JsonNode status) {
        return status.path("replicas").asLong() - status.path("updatedReplicas").asLong();
    }

    private static boolean hasProgressed(JsonNode before, JsonNode after) {
        return oldPods(after) < oldPods(before)
                || Stream.of("updatedReplicas", "readyReplicas", "availableReplicas")
                        .anyMatch(count ->
                                after.path(count).asLong() > before.path(count).asLong());
    }

    static boolean isComplete(JsonNode deployment, JsonNode status) {
        long replicas = deployment.path("spec").path("replicas").asLong();
        return Stream.of("replicas", "updatedReplicas", "availableReplicas")
                .allMatch(count -> status.path(count).asLong() == replicas);
    }

    /// Returns the time at which the rollout fails unless it makes progress; [Long#MAX_VALUE] if no
    /// rollout is in progress.
    static long deadlineMillis(JsonNode deployment, JsonNode status, ClusterTime time) {
        JsonNode progress = StatusConditions.find(status, PROGRESSING);
        long seconds = deployment.path("spec").path("progressDeadlineSeconds").asLong(Integer.MAX_VALUE);
        // Add one second, because `lastUpdateTime` is rounded down to whole seconds.
        return progress.path("reason").asText().equals(UPDATED)
                ? time.endDateOf(Timestamps.millis(progress.path("lastUpdateTime")), (seconds + 1) * 1000)
                : Long.MAX_VALUE;
    }

    private static ObjectNode set(
            ObjectNode status, String type, String value, String reason, String message, long nowMillis) {
        JsonNode before = StatusConditions.find(status, type).deepCopy();
        ObjectNode condition = StatusConditions.set(status, type, value, reason, message, nowMillis);
        return condition.equals(before) ? condition : condition.put("lastUpdateTime", Timestamps.seconds(nowMillis));
    }
}
