package io.althing.feature.kubernetes.controller.batch;

import static io.althing.feature.kubernetes.object.ApiResource.JOBS;
import static io.althing.feature.kubernetes.object.ApiResource.PODS;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.ObjectReconciler;
import io.althing.feature.kubernetes.controller.Owners;
import io.althing.feature.kubernetes.controller.ReconcilerContext;
import io.althing.feature.kubernetes.controller.ReconcilerSpec;
import io.althing.feature.kubernetes.controller.WritePlan;
import io.althing.feature.kubernetes.controller.workload.PodCreator;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.object.ObjectTags;
import io.althing.feature.kubernetes.object.Timestamps;
import io.althing.store.module.ClusterTime;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs the pods of Jobs, and deletes Jobs whose time to live is over. [JobRun] decides each step.
public final class JobReconciler implements ObjectReconciler {
    public static final ReconcilerSpec SPEC = ReconcilerSpec.pausable("job", List.of(JOBS, PODS), JobReconciler::new);

    private final ReconcilerContext context;
    private final PodCreator creator;

    private JobReconciler(ReconcilerContext context) {
        this.context = context;
        this.creator = new PodCreator(context);
        context.limitQueue(() -> Stream.concat(
                context.stored().keys(JOBS, null), context.stored().tagged(PODS, null, ObjectTags.FINALIZERS)));
    }

    @Override
    public void missedChanges() {
        creator.forgetAbsent();
    }

    @Override
    public void changed(ObjectKey key, @Nullable ObjectNode old, @Nullable ObjectNode current) {
        if (PODS.isKindOf(key)) {
            context.enqueueController(old, JOBS);
            context.enqueueController(current, JOBS);
            if (current != null && isAbandoned(current)) {
                context.enqueue(key);
            }
        } else if (JOBS.isKindOf(key)) {
            context.enqueue(key);
            if (old != null && (current == null || !isRunning(current))) {
                creator.forget(old);
                context.enqueueAll(context.stored()
                        .controlledBy(old, PODS)
                        .filter(JobPods::isTracked)
                        .map(PODS::keyOf));
            }
        }
    }

    private static boolean isRunning(JsonNode job) {
        return !Metadata.isDeleting(job) && JobRun.ending(job).isMissingNode();
    }

    /// Returns whether a pod still has the tracking finalizer although its Job is gone, finished or
    /// being deleted, and so will never count it.
    private boolean isAbandoned(ObjectNode pod) {
        if (!JobPods.isTracked(pod)) {
            return false;
        }
        JsonNode owner = Owners.controllerOf(pod);
        ObjectNode job = context.stored()
                .get(JOBS.key(Metadata.namespace(pod), owner.path("name").asText()));
        return job == null || !Metadata.uid(job).equals(owner.path("uid").asText()) || !isRunning(job);
    }

    @Override
    public CompletionStage<?> reconcile(ObjectKey key) {
        ObjectNode object = context.stored().get(key);
        if (object == null) {
            return completedFuture(null);
        } else if (PODS.isKindOf(key)) {
            return isAbandoned(object)
                    ? context.run(key, object, new WritePlan().update(PODS, JobPods.untracked(object)))
                    : completedFuture(null);
        } else if (!isRunning(object)) {
            return context.run(key, object, expiry(object, context.time()));
        }
        String manager = object.path("spec").path("managedBy").asText();
        if (!manager.isEmpty() && !manager.equals("kubernetes.io/job-controller")) {
            return completedFuture(null);
        }
        creator.settle(object);
        var run = new JobRun(object, () -> context.stored().controlledBy(object, PODS), context.time());
        return context.run(key, object, run.plan).thenCompose(_ -> creator.create(object, run.newPods));
    }

    static WritePlan expiry(ObjectNode job, ClusterTime time) {
        JsonNode seconds = job.path("spec").path("ttlSecondsAfterFinished");
        if (Metadata.isDeleting(job) || !seconds.isNumber()) {
            return new WritePlan();
        }
        long dueMillis = time.endDateOf(
                Timestamps.millis(JobRun.ending(job).path("lastTransitionTime")), seconds.asLong() * 1000);
        return dueMillis <= time.dates().millis()
                ? new WritePlan().delete(JOBS, job)
                : new WritePlan().againAt(dueMillis);
    }
}
