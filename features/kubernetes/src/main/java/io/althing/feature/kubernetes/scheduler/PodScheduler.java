package io.althing.feature.kubernetes.scheduler;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.ControllerSettings;
import io.althing.feature.kubernetes.controller.ObjectReconciler;
import io.althing.feature.kubernetes.controller.ReconcilerContext;
import io.althing.feature.kubernetes.controller.ReconcilerSpec;
import io.althing.feature.kubernetes.controller.StatusConditions;
import io.althing.feature.kubernetes.controller.WriteFailures;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.platform.controller.OwnerThrottle;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Binds pods to the nodes that [SchedulingQueue] chooses, and reports the reason if a pod fits on
/// no node.
///
/// All decisions run under one work key, so that they follow the order of priority. The write for
/// each pod runs under the pod's own key, so that a slow or failing write delays no other pod.
public final class PodScheduler implements ObjectReconciler {
    public static final ReconcilerSpec SPEC =
            new ReconcilerSpec("scheduler", List.of(ApiResource.PODS, ApiResource.NODES), PodScheduler::new);

    private static final ObjectKey DECISIONS = new ObjectKey("", "decisions", "", "");
    private static final int DECISIONS_PER_TURN = 4;

    /// The minimum time between two retries of the unschedulable pods, so that they are not
    /// examined at every change of a busy cluster.
    private static final long RETRY_INTERVAL_MILLIS = 500;

    private static final long REFUSAL_DELAY_MILLIS = 5_000;
    private static final int NAMESPACES_MAX = 1_000;

    private final ReconcilerContext context;
    private final SchedulingQueue queue;

    /// The recently used Namespaces, whose labels the affinity terms of pods can select.
    private final LinkedHashMap<String, JsonNode> namespaces = new LinkedHashMap<>();

    private long nextRetryMillis;

    private PodScheduler(ReconcilerContext context) {
        this.context = context;
        // Each queued pod can have a key in the work queue, so leave space there.
        int podsMax = context.platform().provided(ControllerSettings.class).queueKeysMax() / 2;
        queue = new SchedulingQueue(context.stored(), this::namespace, context.platform()::ownerOf, podsMax);
        queue.pauseWhile(context.platform().throttle()::isPaused);
        context.limitQueue(() -> {
            queue.sweepAgain();
            return Stream.concat(Stream.of(DECISIONS), queue.decided().stream());
        });
    }

    private JsonNode namespace(String name) {
        if (namespaces.size() > NAMESPACES_MAX) {
            namespaces.pollFirstEntry();
        }
        return namespaces.computeIfAbsent(
                name,
                _ -> Objects.<JsonNode>requireNonNullElse(
                        context.stored().metadata(ApiResource.NAMESPACES.key("", name)), MissingNode.getInstance()));
    }

    @Override
    public void missedChanges() {
        namespaces.clear();
        queue.reload();
        planDecisions();
    }

    @Override
    public void changed(ObjectKey key, @Nullable ObjectNode old, @Nullable ObjectNode current) {
        if (ApiResource.PODS.isKindOf(key)) {
            queue.podChanged(key, old, current);
        } else if (ApiResource.NODES.isKindOf(key)) {
            queue.nodeChanged(key.name(), old, current);
        } else if (ApiResource.NAMESPACES.isKindOf(key)) {
            namespaces.remove(key.name());
            queue.retryLater();
        } else if (Stream.of(ApiResource.VOLUME_CLAIMS, ApiResource.VOLUMES, ApiResource.STORAGE_CLASSES)
                .anyMatch(type -> type.isKindOf(key))) {
            queue.retryLater();
        }
        planDecisions();
    }

    private void planDecisions() {
        if (queue.hasWork()) {
            context.enqueue(DECISIONS);
        } else if (queue.canRetryHelp()) {
            context.enqueueAfter(DECISIONS, Math.max(0, nextRetryMillis - context.nowMillis()));
        } else if (queue.hasOnlyPaused()) {
            context.enqueueAfter(DECISIONS, RETRY_INTERVAL_MILLIS);
        }
    }

    @Override
    public CompletionStage<?> reconcile(ObjectKey key) {
        if (key.equals(DECISIONS)) {
            decide();
            return completedFuture(null);
        }
        boolean isUnfit =
                queue.placement(key) instanceof Placement known && known.node().isEmpty();
        if (isUnfit && context.platform().throttle().isPaused(context.platform().ownerOf(key.namespace()))) {
            // One new node changes the reason in the status of every pod that fits nowhere.
            context.enqueueAfter(key, OwnerThrottle.PAUSE_MILLIS);
            return completedFuture(null);
        }
        // After a rejected binding, this lets the pod enter the queue again.
        ObjectNode pod = queue.refresh(key);
        Placement placement = queue.placement(key);
        planDecisions();
        if (pod == null || placement == null) {
            return completedFuture(null);
        } else if (!placement.node().isEmpty()) {
            return bind(key, pod, placement);
        }
        return explain(pod, placement.reason()).whenComplete((_, _) -> {
            queue.markExplained(key);
            planDecisions();
        });
    }

    private void decide() {
        if (queue.canRetryHelp() && context.nowMillis() >= nextRetryMillis) {
            queue.retry();
            nextRetryMillis = context.nowMillis() + RETRY_INTERVAL_MILLIS;
        }
        boolean isPrepared = queue.prepare();
        for (int i = 0; i < DECISIONS_PER_TURN && isPrepared && queue.hasWaiting(); i++) {
            long beganNanos = context.platform().nanoTime();
            if (queue.decideNext() instanceof ObjectKey key) {
                context.platform().throttle().charge(context.platform().ownerOf(key.namespace()), beganNanos);
                context.enqueue(key);
            }
        }
        planDecisions();
    }

    private CompletionStage<?> bind(ObjectKey key, ObjectNode pod, Placement placement) {
        ObjectNode binding =
                ApiResource.PODS.newObject(key.namespace(), key.name()).put("kind", "Binding");
        Metadata.of(binding).put("uid", Metadata.uid(pod));
        binding.putObject("target").put("kind", "Node").put("name", placement.node());
        return completedFuture(key)
                .thenCompose(_ -> context.run(key, pod, PodClaims.reserve(pod, placement.node(), context.stored())))
                .thenCompose(_ -> context.api()
                        .create(ApiResource.PODS, binding, context.options().of("binding")))
                .handle((_, failure) -> {
                    if (failure == null) {
                        context.normal(
                                pod,
                                "Scheduled",
                                "Successfully assigned " + key.namespace() + "/" + key.name() + " to "
                                        + placement.node());
                    } else if (!WriteFailures.isRace(failure) && !WriteFailures.isRefusal(failure)) {
                        // The binding may still take effect, so the pod stays counted, and the retry names the same
                        // node.
                        throw new CompletionException(failure);
                    } else if (placement.equals(queue.placement(key))) {
                        context.warning(pod, "FailedScheduling", "Binding rejected: " + WriteFailures.message(failure));
                        queue.forget(key);
                        context.enqueueAfter(key, REFUSAL_DELAY_MILLIS);
                        planDecisions();
                    }
                    return pod;
                });
    }

    private CompletionStage<?> explain(ObjectNode pod, String reason) {
        ObjectNode status = StatusConditions.statusOf(pod);
        if (StatusConditions.find(status, "PodScheduled")
                .path("message")
                .asText()
                .equals(reason)) {
            return completedFuture(null);
        }
        StatusConditions.set(status, "PodScheduled", "False", "Unschedulable", reason, context.nowMillis());
        return context.api()
                .update(
                        ApiResource.PODS,
                        pod.deepCopy().set("status", status),
                        context.options().of("status"))
                .thenRun(() -> context.warning(pod, "FailedScheduling", reason));
    }
}
