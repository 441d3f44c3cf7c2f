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

/// Counts each finished pod of a Job exactly once, although the Job and the pod cannot be written
/// atomically. It takes three steps, and a new leader can continue after any of them:
///
/// 1. The pod's `uid` is added to `uncountedTerminatedPods` in the Job's status.
/// 2. The pod's tracking finalizer is removed.
/// 3. The `uid` is removed from the list, and the count in the status is increased.
final class JobTally {
    /// The limit for completion indexes. It bounds the memory that a status written by a client can
    /// cause.
    private static final int INDEX_MAX = 1 << 24;

    private static final Pattern RANGE = Pattern.compile("(\\d{1,9})(?:-(\\d{1,9}))?");

    /// The finished pods whose finalizer may be removed once the status has been written.
    final List<ObjectNode> recorded = new ArrayList<>();

    final BitSet completedIndexes = new BitSet();
    final long succeeded;
    final long failed;

    /// The message of a `podFailurePolicy` rule that fails the whole Job; empty if no such rule has
    /// matched.
    String fatalFailure = "";

    /// Counts the pods, and updates the given status in place.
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

    /// Adds the pods in `uncountedTerminatedPods` whose finalizer is gone to the count in the
    /// status. Returns the uids that must stay in the list.
    private static Set<String> settle(ObjectNode status, String outcome, Set<String> trackedUids) {
        Set<String> listed = new LinkedHashSet<>(
                ObjectJson.texts(status.path("uncountedTerminatedPods").path(outcome)));
        int before = listed.size();
        listed.retainAll(trackedUids);
        StatusConditions.count(status, outcome, status.path(outcome).asLong() + before - listed.size());
        return listed;
    }

    /// Formats a set of indexes as a text such as `0-3,5,7,8`.
    private static String ranges(BitSet indexes) {
        List<String> ranges = new ArrayList<>();
        for (int first = indexes.nextSetBit(0); first >= 0; first = indexes.nextSetBit(indexes.nextClearBit(first))) {
            int last = indexes.nextClearBit(first) - 1;
            ranges.add(first == last ? Integer.toString(first) : first + (last == first + 1 ? "," : "-") + last);
        }
        return String.join(",", ranges);
    }
}
