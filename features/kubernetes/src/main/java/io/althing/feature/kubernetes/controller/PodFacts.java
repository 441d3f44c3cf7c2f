package io.althing.feature.kubernetes.controller;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.Timestamps;
import java.util.ArrayList;
import java.util.List;

/// Reads the properties of a pod that controllers need, such as its phase and its readiness.
public final class PodFacts {
    private PodFacts() {}

    public static String phase(JsonNode pod) {
        return pod.path("status").path("phase").asText("Pending");
    }

    /// Returns the name of the pod's node, or the empty string if the pod is not scheduled yet.
    public static String node(JsonNode pod) {
        return pod.path("spec").path("nodeName").asText();
    }

    public static boolean hasEnded(JsonNode pod) {
        return phase(pod).equals("Succeeded") || phase(pod).equals("Failed");
    }

    /// Returns whether the pod has not ended and is not being deleted.
    public static boolean isActive(JsonNode pod) {
        return !hasEnded(pod) && !Metadata.isDeleting(pod);
    }

    public static boolean isReady(JsonNode pod) {
        return StatusConditions.isTrue(pod.path("status"), "Ready");
    }

    /// Returns the statuses of the pod's init containers and main containers.
    public static List<JsonNode> containerStatuses(JsonNode pod) {
        List<JsonNode> all = new ArrayList<>();
        pod.path("status").path("initContainerStatuses").forEach(all::add);
        pod.path("status").path("containerStatuses").forEach(all::add);
        return all;
    }

    /// Returns the time at which the pod became ready, in milliseconds since 1970; [Long#MAX_VALUE]
    /// if it is not ready.
    public static long readyMillis(JsonNode pod) {
        return isReady(pod)
                ? Timestamps.millis(
                        StatusConditions.find(pod.path("status"), "Ready").path("lastTransitionTime"))
                : Long.MAX_VALUE;
    }
}
