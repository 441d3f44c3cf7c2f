package io.althing.feature.kubernetes.controller.batch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.StatusConditions;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Counts each ended pod of a Job exactly once, although the Job and the pod cannot be written together.
/// The pod's `uid` first enters `uncountedTerminatedPods`; then the pod loses its finalizer; and then the
/// `uid` is replaced by a count. A new leader can continue after each of these steps.
final class JobTally {
    /// Bounds the memory for a status that a client has written.
    private static final int INDEX_MAX = 1 << 24;

    private static final Pattern RANGE = Pattern.compile("(\\d{1,9})(?:-(\\d{1,9}))?");

    /// The pods that may lose their finalizer once the status is written.
    final List<ObjectNode> recorded = new ArrayList<>();

    final BitSet completedIndexes = new BitSet();
    final long succeeded;
    final long failed;

    /// Why a rule of `podFailurePolicy` ends the Job; empty if none does.
    String fatalFailure = "";

    /// Updates the counts in a status.
    JobTally(JsonNode job, List<ObjectNode> pods, ObjectNode status) {
        int indexes = Math.min(INDEX_MAX, job.path("spec").path("completions").asInt());
        for (Matcher range = RANGE.matcher(status.path("completedIndexes").asText()); range.find(); ) {
            int first = Math.min(indexes, Integer.parseInt(range.group(1)));
            completedIndexes.set(
                    first,
                    Math.clamp(
                            (range.group(2) == null ? first : Integer.parseInt(range.group(2))) + 1L, first, indexes));
        }
        List<ObjectNode> tracked = pods.stream().filter(JobPods::isTracked).toList();
        Set<String> trackedUids = tracked.stream().map(Metadata::uid).collect(Collectors.toSet());
        Set<String> successes = settle(status, "succeeded", trackedUids);
        Set<String> failures = settle(status, "failed", trackedUids);
        for (ObjectNode pod : tracked) {
            String uid = Metadata.uid(pod);
            if (successes.contains(uid) || failures.contains(uid)) {
                recorded.add(pod);
            } else if (JobPods.hasSucceeded(pod)) {
                recorded.add(pod);
                if (!isIndexed(job)) {
                    successes.add(uid);
                } else if (JobPods.index(pod) >= 0 && JobPods.index(pod) < indexes) {
                    completedIndexes.set(JobPods.index(pod));
                }
            } else if (JobPods.hasFailed(job, pod)) {
                recorded.add(pod);
                JobPods.FailureVerdict verdict = JobPods.judge(job, pod);
                fatalFailure = verdict.action().equals("FailJob") ? verdict.message() : fatalFailure;
                if (!verdict.action().equals("Ignore")) {
                    failures.add(uid);
                }
            }
        }
        if (isIndexed(job) && !completedIndexes.isEmpty()) {
            status.put("completedIndexes", ranges(completedIndexes)).put("succeeded", completedIndexes.cardinality());
        }
        ObjectNode uncounted = status.putObject("uncountedTerminatedPods");
        successes.forEach(uid -> uncounted.withArrayProperty("succeeded").add(uid));
        failures.forEach(uid -> uncounted.withArrayProperty("failed").add(uid));
        succeeded = status.path("succeeded").asLong() + successes.size();
        failed = status.path("failed").asLong() + failures.size();
    }

    static boolean isIndexed(JsonNode job) {
        return job.path("spec").path("completionMode").asText().equals("Indexed");
    }

    /// Counts the listed pods that have lost their finalizer, and returns the others.
    private static Set<String> settle(ObjectNode status, String outcome, Set<String> trackedUids) {
        Set<String> listed = new LinkedHashSet<>(
                ObjectJson.texts(status.path("uncountedTerminatedPods").path(outcome)));
        int before = listed.size();
        listed.retainAll(trackedUids);
        StatusConditions.count(status, outcome, status.path(outcome).asLong() + before - listed.size());
        return listed;
    }

    /// Returns a text such as `0-3,5,7,8`.
    private static String ranges(BitSet indexes) {
        List<String> ranges = new ArrayList<>();
        for (int first = indexes.nextSetBit(0); first >= 0; first = indexes.nextSetBit(indexes.nextClearBit(first))) {
            int last = indexes.nextClearBit(first) - 1;
            ranges.add(first == last ? Integer.toString(first) : first + (last == first + 1 ? "," : "-") + last);
        }
        return String.join(",", ranges);
    }
}
