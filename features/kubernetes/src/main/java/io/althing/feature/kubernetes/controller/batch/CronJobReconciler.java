package io.althing.feature.kubernetes.controller.batch;

import static io.althing.feature.kubernetes.object.ApiResource.CRON_JOBS;
import static io.althing.feature.kubernetes.object.ApiResource.JOBS;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.ObjectLookup;
import io.althing.feature.kubernetes.controller.ObjectReconciler;
import io.althing.feature.kubernetes.controller.Owners;
import io.althing.feature.kubernetes.controller.ReconcilerContext;
import io.althing.feature.kubernetes.controller.ReconcilerSpec;
import io.althing.feature.kubernetes.controller.StatusConditions;
import io.althing.feature.kubernetes.controller.WritePlan;
import io.althing.feature.kubernetes.object.CronSchedule;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.object.Timestamps;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Creates the Jobs of CronJobs. A Job's name contains its scheduled minute, so even a new leader
/// cannot create it twice. If several scheduled times were missed, only the latest one is run.
public final class CronJobReconciler implements ObjectReconciler {
    public static final ReconcilerSpec SPEC =
            new ReconcilerSpec("cronjob", List.of(CRON_JOBS, JOBS), CronJobReconciler::new);

    private static final String SCHEDULED = "batch.kubernetes.io/cronjob-scheduled-timestamp";

    private final ReconcilerContext context;

    private CronJobReconciler(ReconcilerContext context) {
        this.context = context;
        context.limitQueue(() -> context.stored().keys(CRON_JOBS, null));
    }

    @Override
    public void changed(ObjectKey key, @Nullable ObjectNode old, @Nullable ObjectNode current) {
        if (CRON_JOBS.isKindOf(key)) {
            context.enqueue(key);
        } else if (JOBS.isKindOf(key)) {
            context.enqueueController(old, CRON_JOBS);
            context.enqueueController(current, CRON_JOBS);
        }
    }

    @Override
    public CompletionStage<?> reconcile(ObjectKey key) {
        ObjectLookup objects = context.stored();
        ObjectNode cronJob = objects.get(key);
        return cronJob == null || Metadata.isDeleting(cronJob)
                ? completedFuture(null)
                : context.run(
                        key,
                        cronJob,
                        plan(cronJob, objects.gather(objects.controlledBy(cronJob, JOBS)), context.nowMillis()));
    }

    static WritePlan plan(ObjectNode cronJob, List<ObjectNode> jobs, long nowMillis) {
        JsonNode spec = cronJob.path("spec");
        List<ObjectNode> active = jobs.stream()
                .filter(job -> scheduledMillis(job) > 0 && JobRun.ending(job).isMissingNode())
                .toList();
        ObjectNode status = statusOf(cronJob, jobs, active);
        // Write the status first. It must record a Job's scheduled time before that Job may be deleted.
        WritePlan plan = new WritePlan().status(CRON_JOBS, cronJob, status);
        removeHistory(plan, jobs, "Complete", spec.path("successfulJobsHistoryLimit"));
        removeHistory(plan, jobs, "Failed", spec.path("failedJobsHistoryLimit"));
        if (spec.path("suspend").asBoolean()) {
            return plan;
        }
        CronSchedule schedule;
        try {
            schedule = CronSchedule.parse(
                    spec.path("schedule").asText(), spec.path("timeZone").asText(""));
        } catch (IllegalArgumentException e) {
            return plan.warning("UnparseableSchedule", "unparseable schedule: " + e.getMessage());
        }
        long lastMillis = status.hasNonNull("lastScheduleTime")
                ? Timestamps.millis(status.path("lastScheduleTime"))
                : Metadata.creationMillis(cronJob);
        long dueMillis = schedule.latest(lastMillis, nowMillis);
        plan.againAt(schedule.next(Math.max(dueMillis, lastMillis)));
        String policy = spec.path("concurrencyPolicy").asText();
        if (dueMillis == 0) {
            return plan;
        } else if ((nowMillis - dueMillis) / 1000
                > spec.path("startingDeadlineSeconds").asLong(Long.MAX_VALUE)) {
            return plan.warning(
                    "MissSchedule", "Missed scheduled time to start a job: " + Timestamps.seconds(dueMillis));
        } else if (policy.equals("Forbid") && !active.isEmpty()) {
            return plan.normal(
                    "JobAlreadyActive",
                    "Not starting job because prior execution is running and concurrency policy is Forbid");
        } else if (policy.equals("Replace")) {
            active.forEach(
                    job -> plan.delete(JOBS, job).normal("SuccessfulDelete", "Deleted job " + Metadata.name(job)));
        }
        ObjectNode job = newJob(cronJob, dueMillis);
        return plan.create(JOBS, job).normal("SuccessfulCreate", "Created job " + Metadata.name(job));
    }

    /// Returns the time for which a Job was scheduled, or 0 for a Job that a user started by hand.
    private static long scheduledMillis(JsonNode job) {
        return Timestamps.millis(job.path("metadata").path("annotations").path(SCHEDULED));
    }

    private static ObjectNode statusOf(ObjectNode cronJob, List<ObjectNode> jobs, List<ObjectNode> active) {
        ObjectNode status = StatusConditions.statusOf(cronJob);
        status.remove("active");
        active.forEach(job -> status.withArrayProperty("active")
                .addObject()
                .put("apiVersion", JOBS.apiVersion())
                .put("kind", JOBS.kind())
                .put("namespace", Metadata.namespace(job))
                .put("name", Metadata.name(job))
                .put("uid", Metadata.uid(job)));
        for (ObjectNode job : jobs) {
            advance(status, "lastScheduleTime", scheduledMillis(job));
            advance(
                    status,
                    "lastSuccessfulTime",
                    Timestamps.millis(job.path("status").path("completionTime")));
        }
        return status;
    }

    private static void advance(ObjectNode status, String field, long millis) {
        if (millis > Timestamps.millis(status.path(field))) {
            status.put(field, Timestamps.seconds(millis));
        }
    }

    private static void removeHistory(WritePlan plan, List<ObjectNode> jobs, String ending, JsonNode limit) {
        jobs.stream()
                .filter(job -> StatusConditions.isTrue(job.path("status"), ending) && !Metadata.isDeleting(job))
                .sorted(Comparator.comparingLong(Metadata::creationMillis).reversed())
                .skip(limit.asLong(Long.MAX_VALUE))
                .forEach(job -> plan.delete(JOBS, job).normal("SuccessfulDelete", "Deleted job " + Metadata.name(job)));
    }

    private static ObjectNode newJob(ObjectNode cronJob, long dueMillis) {
        JsonNode template = cronJob.path("spec").path("jobTemplate");
        ObjectNode job = JOBS.newObject(
                Metadata.namespace(cronJob), Metadata.name(cronJob) + "-" + TimeUnit.MILLISECONDS.toMinutes(dueMillis));
        if (template.path("metadata") instanceof ObjectNode metadata) {
            Metadata.of(job).setAll(metadata.deepCopy().retain("labels", "annotations"));
        }
        Metadata.of(job).withObjectProperty("annotations").put(SCHEDULED, Timestamps.seconds(dueMillis));
        return Owners.adopt(job.set("spec", template.path("spec").deepCopy()), cronJob);
    }
}
