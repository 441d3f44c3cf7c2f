package io.althing.feature.kubernetes.controller.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.StatusConditions;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.Timestamps;
import io.althing.store.module.ClusterTime;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Derives the taints of a node from its conditions, and computes how long a pod tolerates them.
final class NodeTaints {
    static final String UNREACHABLE = "node.kubernetes.io/unreachable";
    static final String NOT_READY = "node.kubernetes.io/not-ready";
    static final String NO_EXECUTE = "NoExecute";

    private static final String PREFIX = "node.kubernetes.io/";
    private static final String NO_SCHEDULE = "NoSchedule";

    private NodeTaints() {}

    /// Returns the value of the condition `Ready`; empty if the node has never reported it.
    static String readiness(JsonNode node) {
        return StatusConditions.find(node.path("status"), "Ready")
                .path("status")
                .asText();
    }

    /// Returns a copy of a node whose taints match its conditions. Each `NoExecute` taint also gets
    /// a `timeAdded`.
    static ObjectNode updated(ObjectNode node, long nowMillis) {
        ObjectNode copy = node.deepCopy();
        ObjectNode spec = copy.withObjectProperty("spec");
        ArrayNode taints = spec.withArrayProperty("taints");
        for (String effect : List.of(NO_SCHEDULE, NO_EXECUTE)) {
            set(taints, UNREACHABLE, effect, readiness(node).equals("Unknown"));
            set(taints, NOT_READY, effect, readiness(node).equals("False"));
        }
        JsonNode status = node.path("status");
        set(
                taints,
                PREFIX + "unschedulable",
                NO_SCHEDULE,
                spec.path("unschedulable").asBoolean());
        set(taints, PREFIX + "memory-pressure", NO_SCHEDULE, StatusConditions.isTrue(status, "MemoryPressure"));
        set(taints, PREFIX + "disk-pressure", NO_SCHEDULE, StatusConditions.isTrue(status, "DiskPressure"));
        set(taints, PREFIX + "pid-pressure", NO_SCHEDULE, StatusConditions.isTrue(status, "PIDPressure"));
        set(taints, PREFIX + "network-unavailable", NO_SCHEDULE, StatusConditions.isTrue(status, "NetworkUnavailable"));
        for (JsonNode taint : taints) {
            if (evicts(taint) && !taint.hasNonNull("timeAdded")) {
                ((ObjectNode) taint).put("timeAdded", Timestamps.seconds(nowMillis));
            }
        }
        if (taints.isEmpty()) {
            spec.remove("taints");
        }
        return copy;
    }

    private static void set(ArrayNode taints, String key, String effect, boolean isWanted) {
        Predicate<JsonNode> isSame = taint -> taint.path("key").asText().equals(key)
                && taint.path("effect").asText().equals(effect);
        if (!isWanted) {
            taints.removeIf(isSame);
        } else if (IntStream.range(0, taints.size()).mapToObj(taints::path).noneMatch(isSame)) {
            taints.addObject().put("key", key).put("effect", effect);
        }
    }

    private static boolean evicts(JsonNode taint) {
        return taint.path("effect").asText().equals(NO_EXECUTE);
    }

    /// Returns the time at which a pod must be evicted from its node; [Long#MAX_VALUE] for never.
    ///
    /// @param failuresFromMillis the earliest time from which the taints `unreachable` and
    ///     `not-ready` count
    static long evictionMillis(JsonNode pod, JsonNode node, long failuresFromMillis, ClusterTime time) {
        long nowMillis = time.dates().millis();
        long dueMillis = Long.MAX_VALUE;
        for (JsonNode taint : node.path("spec").path("taints")) {
            long addedMillis = taint.hasNonNull("timeAdded") ? Timestamps.millis(taint.path("timeAdded")) : nowMillis;
            boolean isFailure =
                    List.of(UNREACHABLE, NOT_READY).contains(taint.path("key").asText());
            long fromMillis =
                    Math.max(Math.max(addedMillis, Metadata.creationMillis(pod)), isFailure ? failuresFromMillis : 0);
            long seconds = toleratedSeconds(pod, taint);
            if (evicts(taint) && fromMillis != Long.MAX_VALUE && seconds < Integer.MAX_VALUE) {
                dueMillis = Math.min(dueMillis, seconds <= 0 ? fromMillis : time.endDateOf(fromMillis, seconds * 1000));
            }
        }
        return dueMillis;
    }

    /// Returns how many seconds a pod tolerates a taint, according to the first matching
    /// toleration; 0 if none matches.
    private static long toleratedSeconds(JsonNode pod, JsonNode taint) {
        for (JsonNode toleration : pod.path("spec").path("tolerations")) {
            if (Stream.of("key", "effect")
                            .allMatch(field -> toleration.path(field).asText().isEmpty()
                                    || toleration.path(field).equals(taint.path(field)))
                    && (toleration.path("operator").asText().equals("Exists")
                            || toleration
                                    .path("value")
                                    .asText()
                                    .equals(taint.path("value").asText()))) {
                return toleration.path("tolerationSeconds").asLong(Long.MAX_VALUE);
            }
        }
        return 0;
    }
}
