package io.althing.feature.kubernetes.controller.batch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.store.module.ClusterTime;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Applies `backoffLimitPerIndex`. Each pod carries the number of earlier failures of its index in
/// an annotation. So a failed pod keeps its finalizer until its replacement exists, and the number
/// survives the deletion of pods and a change of the leader.
final class IndexRetries {
    private static final String FAILURES = "batch.kubernetes.io/job-index-failure-count";
    private static final String IGNORED = "batch.kubernetes.io/job-index-ignored-failure-count";

    private record Retry(long failures, long ignored, long dueMillis) {}

    private static final Retry FIRST_RUN = new Retry(0, 0, 0);

    private final ClusterTime time;
    private final JsonNode limit;

    /// For each index that was retried, the number of runs before its newest pod.
    private final Map<Integer, Long> newestRuns = new HashMap<>();

    private final Map<Integer, Retry> waiting = new HashMap<>();

    IndexRetries(JsonNode job, Supplier<Stream<ObjectNode>> pods, ClusterTime time) {
        this.time = time;
        this.limit = job.at("/spec/backoffLimitPerIndex");
        if (isOn()) {
            pods.get()
                    .filter(pod -> earlierRuns(pod) > 0)
                    .forEach(pod -> newestRuns.merge(JobPods.index(pod), earlierRuns(pod), Math::max));
        }
    }

    boolean isOn() {
        return limit.isNumber();
    }

    private static long number(JsonNode pod, String annotation) {
        return Math.clamp(pod.at("/metadata/annotations").path(annotation).asLong(), 0, Integer.MAX_VALUE);
    }

    private static long earlierRuns(JsonNode pod) {
        return number(pod, FAILURES) + number(pod, IGNORED);
    }

    /// Returns whether the failure of a pod fails its index.
    ///
    /// @param action the action of `podFailurePolicy`
    boolean failsIndex(JsonNode pod, String action) {
        return action.equals("FailIndex") || (!action.equals("Ignore") && number(pod, FAILURES) >= limit.asLong());
    }

    /// Plans the retry of a failed pod. Returns false if the pod was already replaced.
    boolean plan(JsonNode pod, boolean isIgnored) {
        if (earlierRuns(pod) < newestRuns.getOrDefault(JobPods.index(pod), 0L)) {
            return false;
        }
        waiting.put(
                JobPods.index(pod),
                new Retry(
                        number(pod, FAILURES) + (isIgnored ? 0 : 1),
                        number(pod, IGNORED) + (isIgnored ? 1 : 0),
                        time.endDateOf(JobPods.endMillis(pod), JobRun.backOffMillis(earlierRuns(pod) + 1))));
        return true;
    }

    boolean isWaiting() {
        return !waiting.isEmpty();
    }

    long dueMillis(int index) {
        return waiting.getOrDefault(index, FIRST_RUN).dueMillis;
    }

    /// Writes the failures of its index into a new pod, and returns the pod.
    ObjectNode annotate(ObjectNode pod) {
        if (isOn()) {
            Retry retry = waiting.getOrDefault(JobPods.index(pod), FIRST_RUN);
            ObjectNode annotations =
                    Metadata.of(pod).withObjectProperty("annotations").put(FAILURES, Long.toString(retry.failures));
            if (retry.ignored > 0) {
                annotations.put(IGNORED, Long.toString(retry.ignored));
            }
        }
        return pod;
    }
}
