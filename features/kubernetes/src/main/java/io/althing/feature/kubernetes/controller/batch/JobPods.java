package io.althing.feature.kubernetes.controller.batch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.PodFacts;
import io.althing.feature.kubernetes.controller.StatusConditions;
import io.althing.feature.kubernetes.controller.workload.PodCreator;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.Timestamps;
import java.util.List;

/// Builds the pods of a Job, and decides whether a pod has succeeded or failed.
final class JobPods {
    /// The finalizer that keeps a pod until its Job has counted it.
    private static final String TRACKING = "batch.kubernetes.io/job-tracking";

    private static final String INDEX = "batch.kubernetes.io/job-completion-index";

    private JobPods() {}

    /// Builds a new pod from the template of a Job.
    ///
    /// @param index the completion index; negative for a Job that is not indexed
    static ObjectNode create(JsonNode job, int index) {
        ObjectNode pod = PodCreator.fromTemplate(job, index < 0 ? "-" : "-" + index + "-");
        ObjectNode metadata = Metadata.of(pod);
        metadata.withArrayProperty("finalizers").add(TRACKING);
        if (index >= 0) {
            metadata.withObjectProperty("annotations").put(INDEX, Integer.toString(index));
            metadata.withObjectProperty("labels").put(INDEX, Integer.toString(index));
            ObjectNode spec = pod.withObjectProperty("spec").put("hostname", Metadata.name(job) + "-" + index);
            for (String list : List.of("initContainers", "containers")) {
                spec.path(list)
                        .forEach(container -> ((ObjectNode) container)
                                .withArrayProperty("env")
                                .insertObject(0)
                                .put("name", "JOB_COMPLETION_INDEX")
                                .putObject("valueFrom")
                                .putObject("fieldRef")
                                .put("fieldPath", "metadata.annotations['" + INDEX + "']"));
            }
        }
        return pod;
    }

    /// Returns the completion index of a pod, or -1 if it has none.
    static int index(JsonNode pod) {
        return pod.path("metadata").path("annotations").path(INDEX).asInt(-1);
    }

    static boolean isTracked(JsonNode pod) {
        return Metadata.finalizers(pod).contains(TRACKING);
    }

    static ObjectNode untracked(ObjectNode pod) {
        ObjectNode copy = pod.deepCopy();
        Metadata.of(copy)
                .withArrayProperty("finalizers")
                .removeIf(each -> each.asText().equals(TRACKING));
        return copy;
    }

    static boolean hasSucceeded(JsonNode pod) {
        return PodFacts.phase(pod).equals("Succeeded");
    }

    /// Returns whether the Job replaces a terminating pod only after the pod's processes have
    /// ended.
    static boolean waitsForEnd(JsonNode job) {
        return job.path("spec").path("podReplacementPolicy").asText().equals("Failed")
                || job.path("spec").hasNonNull("podFailurePolicy");
    }

    static boolean hasFailed(JsonNode job, JsonNode pod) {
        // A pod that is deleted without a grace period counts as failed, because no node will report its end.
        boolean isGivenUp = Metadata.isDeleting(pod)
                && (!waitsForEnd(job)
                        || pod.path("metadata")
                                        .path("deletionGracePeriodSeconds")
                                        .asLong()
                                == 0);
        return PodFacts.phase(pod).equals("Failed") || isGivenUp && !hasSucceeded(pod);
    }

    /// Returns the best estimate of the time at which a pod ended, from the timestamps in its
    /// status.
    static long endMillis(JsonNode pod) {
        long millis = Math.max(
                Metadata.creationMillis(pod),
                Timestamps.millis(
                        StatusConditions.find(pod.path("status"), "Ready").path("lastTransitionTime")));
        for (JsonNode container : PodFacts.containerStatuses(pod)) {
            millis = Math.max(millis, Timestamps.millis(container.at("/state/terminated/finishedAt")));
        }
        return millis;
    }

    /// The decision of `podFailurePolicy` about a failed pod.
    ///
    /// @param action `Count`, `Ignore` or `FailJob`
    /// @param message describes the rule that matched; empty if none did
    record FailureVerdict(String action, String message) {}

    /// Returns the verdict of the first rule of `podFailurePolicy` that matches a failed pod. If
    /// none matches, the action is `Count`.
    static FailureVerdict judge(JsonNode job, JsonNode pod) {
        JsonNode rules = job.at("/spec/podFailurePolicy/rules");
        for (int i = 0; i < rules.size(); i++) {
            String match = match(rules.path(i), pod);
            if (!match.isEmpty()) {
                String action = rules.path(i).path("action").asText();
                return new FailureVerdict(action, match + " matching " + action + " rule at index " + i);
            }
        }
        return new FailureVerdict("Count", "");
    }

    private static String match(JsonNode rule, JsonNode pod) {
        String name = Metadata.namespace(pod) + "/" + Metadata.name(pod);
        JsonNode codes = rule.path("onExitCodes");
        for (JsonNode container : PodFacts.containerStatuses(pod)) {
            long code = container.at("/state/terminated/exitCode").asLong();
            String containerName = container.path("name").asText();
            if (codes.isObject()
                    && code != 0
                    && codes.path("containerName").asText(containerName).equals(containerName)
                    && ObjectJson.texts(codes.path("values")).contains(Long.toString(code))
                            == codes.path("operator").asText().equals("In")) {
                return "Container " + containerName + " for pod " + name + " failed with exit code " + code;
            }
        }
        for (JsonNode wanted : rule.path("onPodConditions")) {
            String type = wanted.path("type").asText();
            if (StatusConditions.find(pod.path("status"), type)
                    .path("status")
                    .asText()
                    .equals(wanted.path("status").asText("True"))) {
                return "Pod " + name + " has condition " + type;
            }
        }
        return "";
    }
}
