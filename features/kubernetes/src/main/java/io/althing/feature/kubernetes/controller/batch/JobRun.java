package io.althing.feature.kubernetes.controller.batch;

import static io.althing.feature.kubernetes.object.ApiResource.JOBS;
import static io.althing.feature.kubernetes.object.ApiResource.PODS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.PodFacts;
import io.althing.feature.kubernetes.controller.StatusConditions;
import io.althing.feature.kubernetes.controller.WritePlan;
import io.althing.feature.kubernetes.controller.workload.PodCreator;
import io.althing.feature.kubernetes.controller.workload.RemovalOrder;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.Timestamps;
import io.althing.store.module.ClusterTime;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Computes the next step of an unfinished Job from the Job and its pods. The constructor does the
/// work, and leaves the result in [#plan] and [#newPods].
final class JobRun {
    static final String FAILING = "FailureTarget";
    static final String SUCCEEDING = "SuccessCriteriaMet";
    private static final long FIRST_BACK_OFF_MILLIS = 10_000;
    private static final long BACK_OFF_MILLIS_MAX = 360_000;

    final WritePlan plan = new WritePlan();

    /// The pods to create after the plan has been executed.
    final List<ObjectNode> newPods = new ArrayList<>();

    private final ObjectNode job;
    private final JsonNode spec;
    private final Supplier<Stream<ObjectNode>> pods;
    private final ObjectNode status;
    private final JobTally tally;
    private final IndexRetries retries;
    private final ClusterTime time;
    private final long nowMillis;

    /// The first active pods, and the first of those that have lost the tracking finalizer.
    private final List<ObjectNode> firstActive = new ArrayList<>();

    private final List<ObjectNode> firstUntracked = new ArrayList<>();

    /// The completion indexes of the pods that must not be replaced yet.
    private final BitSet takenIndexes = new BitSet();

    private int active;
    private long ready;
    private int terminating;
    private long activeRestarts;

    /// @param pods returns a new stream of the Job's pods for each pass
    JobRun(ObjectNode job, Supplier<Stream<ObjectNode>> pods, ClusterTime time) {
        this.job = job;
        this.spec = job.path("spec");
        this.pods = pods;
        this.time = time;
        this.nowMillis = time.dateMillis();
        this.status = StatusConditions.statusOf(job);
        this.retries = new IndexRetries(job, pods, time);
        this.tally = new JobTally(job, status, retries);
        // Count in a single pass. A pod that ends between two passes would be neither active nor finished.
        pods.get().forEach(this::count);
        status.put("ready", ready).put("terminating", terminating);
        tally.finish();
        StatusConditions.count(status, "active", active);
        if (!isDecided()) {
            followSuspension();
            checkCompletion();
        }
        if (isDecided() && active == 0 && terminating == 0 && tally.recorded.isEmpty() && !retries.isWaiting()) {
            end();
        }
        plan.status(JOBS, job, status);
        reportNewConditions();
        tally.recorded.forEach(pod -> plan.update(PODS, JobPods.untracked(pod)));
        for (ObjectNode pod : isDecided() ? firstActive : firstUntracked) {
            plan.delete(PODS, pod).normal("SuccessfulDelete", "Deleted pod: " + Metadata.name(pod));
        }
        if (!isDecided() && firstUntracked.isEmpty()) {
            adjustPods();
        }
    }

    private void count(ObjectNode pod) {
        tally.add(pod);
        if (PodFacts.hasEnded(pod)) {
            return;
        }
        int index = JobPods.index(pod);
        if (index >= 0 && index < JobTally.INDEX_MAX && (PodFacts.isActive(pod) || JobPods.waitsForEnd(job))) {
            takenIndexes.set(index);
        }
        if (Metadata.isDeleting(pod)) {
            terminating++;
            return;
        }
        active++;
        ready += PodFacts.isReady(pod) ? 1 : 0;
        activeRestarts += RemovalOrder.restarts(pod);
        if (firstActive.size() < PodCreator.PODS_MAX) {
            firstActive.add(pod);
        }
        if (!JobPods.isTracked(pod) && firstUntracked.size() < PodCreator.PODS_MAX) {
            firstUntracked.add(pod);
        }
    }

    /// Returns the condition `Complete` or `Failed`, or a missing node while the Job has not ended.
    static JsonNode ending(JsonNode job) {
        JsonNode status = job.path("status");
        return Stream.of("Complete", "Failed")
                .filter(type -> StatusConditions.isTrue(status, type))
                .findFirst()
                .map(type -> StatusConditions.find(status, type))
                .orElse(MissingNode.getInstance());
    }

    private boolean isDecided() {
        return StatusConditions.isTrue(status, FAILING) || StatusConditions.isTrue(status, SUCCEEDING);
    }

    private boolean isSuspended() {
        return spec.path("suspend").asBoolean();
    }

    /// Updates the condition `Suspended` and the start time. Resuming a Job resets its start time,
    /// so its deadline counts from the last resumption.
    private void followSuspension() {
        boolean wasSuspended = StatusConditions.isTrue(status, "Suspended");
        if (isSuspended() != wasSuspended) {
            set(
                    "Suspended",
                    isSuspended() ? "True" : "False",
                    isSuspended() ? "JobSuspended" : "JobResumed",
                    isSuspended() ? "Job suspended" : "Job resumed");
        }
        if (!isSuspended() && (wasSuspended || !status.hasNonNull("startTime"))) {
            status.put("startTime", Timestamps.seconds(nowMillis));
        }
    }

    private void checkCompletion() {
        long limit = spec.path("backoffLimit").asLong();
        long restarts = spec.at("/template/spec/restartPolicy").asText().equals("OnFailure") ? activeRestarts : 0;
        long deadlineMillis = spec.hasNonNull("activeDeadlineSeconds") && !isSuspended()
                ? time.endDateOf(
                        Timestamps.millis(status.path("startTime")),
                        Math.min(spec.path("activeDeadlineSeconds").asLong(), Integer.MAX_VALUE) * 1000)
                : Long.MAX_VALUE;
        int successRule = tally.metSuccessRule();
        if (!tally.fatalFailure.isEmpty()) {
            set(FAILING, "True", "PodFailurePolicy", tally.fatalFailure);
        } else if (tally.failed > limit || restarts >= Math.max(1, limit)) {
            set(FAILING, "True", "BackoffLimitExceeded", "Job has reached the specified backoff limit");
        } else if (tally.failedIndexes.cardinality()
                > spec.path("maxFailedIndexes").asLong(Long.MAX_VALUE)) {
            set(
                    FAILING,
                    "True",
                    "MaxFailedIndexesExceeded",
                    "Job has exceeded the specified maximal number of failed indexes");
        } else if (!tally.failedIndexes.isEmpty()
                && tally.failedIndexes.cardinality() + tally.succeeded
                        >= spec.path("completions").asLong()) {
            set(FAILING, "True", "FailedIndexes", "Job has failed indexes");
        } else if (successRule >= 0) {
            set(SUCCEEDING, "True", "SuccessPolicy", "Matched rules at index " + successRule);
        } else if (active == 0 && tally.succeeded >= spec.path("completions").asLong(1)) {
            // Check for success before the deadline, which may have passed while the cluster had no leader.
            set(SUCCEEDING, "True", "CompletionsReached", "Reached expected number of succeeded pods");
        } else if (deadlineMillis <= nowMillis) {
            set(FAILING, "True", "DeadlineExceeded", "Job was active longer than specified deadline");
        } else {
            plan.againAt(deadlineMillis);
        }
    }

    private void end() {
        boolean hasFailed = StatusConditions.isTrue(status, FAILING);
        JsonNode cause = StatusConditions.find(status, hasFailed ? FAILING : SUCCEEDING);
        set(
                hasFailed ? "Failed" : "Complete",
                "True",
                cause.path("reason").asText(),
                cause.path("message").asText());
        if (!hasFailed) {
            status.put("completionTime", Timestamps.seconds(nowMillis));
        }
    }

    private void set(String type, String value, String reason, String message) {
        StatusConditions.set(status, type, value, reason, message, nowMillis)
                .put("lastProbeTime", Timestamps.seconds(nowMillis));
    }

    private void reportNewConditions() {
        JsonNode failure = StatusConditions.find(status, "Failed");
        if (StatusConditions.isTrue(status, "Complete")) {
            plan.normal("Completed", "Job completed");
        } else if (StatusConditions.isTrue(status, "Failed")) {
            plan.warning(
                    failure.path("reason").asText(), failure.path("message").asText());
        } else if (StatusConditions.isTrue(status, "Suspended")
                != StatusConditions.isTrue(job.path("status"), "Suspended")) {
            plan.normal(isSuspended() ? "Suspended" : "Resumed", isSuspended() ? "Job suspended" : "Job resumed");
        }
    }

    private void adjustPods() {
        int parallelism = isSuspended() ? 0 : spec.path("parallelism").asInt();
        // If `completions` is not set, the first successful pod signals that no work is left, so no new pods are
        // started.
        long left = spec.hasNonNull("completions")
                ? spec.path("completions").asLong() - tally.succeeded
                : tally.succeeded > 0 ? active : parallelism;
        int missing = Math.clamp(left, 0, parallelism) - active;
        if (missing < 0) {
            // Remove only the finalizer here. The next step deletes such a pod, and does not count it as a failure.
            RemovalOrder.first(
                            Math.min(-missing, PodCreator.PODS_MAX),
                            () -> pods.get().filter(PodFacts::isActive),
                            this::isUseful)
                    .forEach(pod -> plan.update(PODS, JobPods.untracked(pod)));
            return;
        }
        int count = Math.min(missing - (JobPods.waitsForEnd(job) ? terminating : 0), PodCreator.countMax(job));
        long retryMillis = count > 0 && !retries.isOn() ? retryMillis() : 0;
        if (retryMillis > nowMillis) {
            plan.againAt(retryMillis);
        } else if (count > 0 && JobTally.isIndexed(job)) {
            IntStream.range(0, spec.path("completions").asInt())
                    .filter(index -> !tally.completedIndexes.get(index) && !takenIndexes.get(index) && isDue(index))
                    .limit(count)
                    .forEach(index -> newPods.add(retries.annotate(JobPods.create(job, index))));
        } else {
            IntStream.range(0, count).forEach(_ -> newPods.add(JobPods.create(job, -1)));
        }
    }

    /// Returns whether an index may run now. If its back-off is not over, this plans the next step.
    private boolean isDue(int index) {
        if (retries.dueMillis(index) > nowMillis) {
            plan.againAt(retries.dueMillis(index));
            return false;
        }
        return !tally.failedIndexes.get(index);
    }

    static long backOffMillis(long failures) {
        return Math.min(BACK_OFF_MILLIS_MAX, FIRST_BACK_OFF_MILLIS << Math.min(failures - 1, Byte.SIZE));
    }

    private boolean isUseful(JsonNode pod) {
        return !JobTally.isIndexed(job)
                || JobPods.index(pod) < spec.path("completions").asInt();
    }

    /// Returns the earliest time at which new pods may be created. The back-off doubles with each
    /// failure since the last success.
    private long retryMillis() {
        long successMillis = pods.get()
                .filter(JobPods::hasSucceeded)
                .mapToLong(JobPods::endMillis)
                .max()
                .orElse(0);
        var failures = pods.get()
                .filter(pod -> PodFacts.phase(pod).equals("Failed") && !Metadata.isDeleting(pod))
                .mapToLong(JobPods::endMillis)
                .filter(millis -> millis >= successMillis)
                .summaryStatistics();
        return failures.getCount() == 0 ? 0 : time.endDateOf(failures.getMax(), backOffMillis(failures.getCount()));
    }
}
