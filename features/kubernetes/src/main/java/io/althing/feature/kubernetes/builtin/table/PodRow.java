package io.althing.feature.kubernetes.builtin.table;

import static io.althing.feature.kubernetes.object.ObjectJson.stream;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.Timestamps;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Summarizes the states of a pod's containers for the columns `READY`, `STATUS` and `RESTARTS`.
final class PodRow {
    private final JsonNode pod;
    private final Set<String> sidecars = new HashSet<>();

    /// The container statuses whose restarts are counted: the init containers while the pod
    /// initializes, and afterwards the sidecars and main containers.
    private final List<JsonNode> counted = new ArrayList<>();

    private int ready;
    private String status;

    PodRow(JsonNode pod) {
        this.pod = pod;
        stream(pod.at("/spec/initContainers"))
                .filter(each -> each.path("restartPolicy").asText().equals("Always"))
                .forEach(each -> sidecars.add(each.path("name").asText()));
        String phase = pod.at("/status/phase").asText();
        String reason = pod.at("/status/reason").asText(phase);
        status =
                CellTexts.condition(pod, "PodScheduled").path("reason").asText().equals("SchedulingGated")
                        ? "SchedulingGated"
                        : reason;
        if (readInitContainers() || CellTexts.holds(pod, "Initialized")) {
            counted.removeIf(each -> !sidecars.contains(each.path("name").asText()));
            readContainers();
        }
        if (Metadata.isDeleting(pod) && reason.equals("NodeLost")) {
            status = "Unknown";
        } else if (Metadata.isDeleting(pod) && !phase.equals("Succeeded") && !phase.equals("Failed")) {
            status = "Terminating";
        }
    }

    /// Reads the statuses of the init containers. Returns whether each has succeeded or is a
    /// started sidecar.
    private boolean readInitContainers() {
        for (JsonNode each : pod.at("/status/initContainerStatuses")) {
            counted.add(each);
            JsonNode ended = each.at("/state/terminated");
            String waiting = each.at("/state/waiting/reason").asText("");
            if (ended.isObject() && ended.path("exitCode").asLong() == 0) {
                continue;
            } else if (sidecars.contains(each.path("name").asText())
                    && each.path("started").asBoolean()) {
                ready += each.path("ready").asBoolean() ? 1 : 0;
                continue;
            }
            String progress =
                    counted.size() - 1 + "/" + pod.at("/spec/initContainers").size();
            status = "Init:"
                    + (ended.isObject()
                            ? reasonOfEnd(ended)
                            : waiting.isEmpty() || waiting.equals("PodInitializing") ? progress : waiting);
            return false;
        }
        return true;
    }

    private void readContainers() {
        boolean hasRunning = false;
        for (JsonNode each :
                stream(pod.at("/status/containerStatuses")).toList().reversed()) {
            counted.add(each);
            if (each.at("/state/waiting/reason").isTextual()) {
                status = each.at("/state/waiting/reason").asText();
            } else if (each.at("/state/terminated").isObject()) {
                status = reasonOfEnd(each.at("/state/terminated"));
            } else if (each.path("ready").asBoolean()
                    && each.at("/state/running").isObject()) {
                hasRunning = true;
                ready++;
            }
        }
        if (status.equals("Completed") && hasRunning) {
            status = CellTexts.holds(pod, "Ready") ? "Running" : "NotReady";
        }
    }

    private static String reasonOfEnd(JsonNode ended) {
        return ended.path("reason")
                .asText(
                        ended.path("signal").asLong() != 0
                                ? "Signal:" + ended.path("signal")
                                : "ExitCode:" + ended.path("exitCode"));
    }

    String ready() {
        return ready + "/" + (pod.at("/spec/containers").size() + sidecars.size());
    }

    String status() {
        return status;
    }

    String restarts(long nowMillis) {
        long count = counted.stream()
                .mapToLong(each -> each.path("restartCount").asLong())
                .sum();
        long lastMillis = counted.stream()
                .mapToLong(each -> Timestamps.millis(each.at("/lastState/terminated/finishedAt")))
                .max()
                .orElse(0);
        return count == 0 || lastMillis == 0
                ? Long.toString(count)
                : count + " (" + CellTexts.duration(nowMillis - lastMillis) + " ago)";
    }
}
