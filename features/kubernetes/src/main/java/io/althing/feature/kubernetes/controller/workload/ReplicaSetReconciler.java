package io.althing.feature.kubernetes.controller.workload;

import static io.althing.feature.kubernetes.object.ApiResource.PODS;
import static io.althing.feature.kubernetes.object.ApiResource.REPLICATION_CONTROLLERS;
import static io.althing.feature.kubernetes.object.ApiResource.REPLICA_SETS;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.ObjectReconciler;
import io.althing.feature.kubernetes.controller.PodFacts;
import io.althing.feature.kubernetes.controller.ReconcilerContext;
import io.althing.feature.kubernetes.controller.ReconcilerSpec;
import io.althing.feature.kubernetes.controller.StatusConditions;
import io.althing.feature.kubernetes.controller.WriteFailures;
import io.althing.feature.kubernetes.controller.WritePlan;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.LabelSelector;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.store.module.ClusterTime;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Creates and deletes pods until a ReplicaSet has the desired number of active pods, and writes
/// the counts to its status.
public final class ReplicaSetReconciler implements ObjectReconciler {
    public static final ReconcilerSpec SPEC = ReconcilerSpec.pausable(
            "replicaset", List.of(REPLICA_SETS, PODS), context -> new ReplicaSetReconciler(context, REPLICA_SETS));

    /// A ReplicationController differs from a ReplicaSet only in the form of its selector.
    public static final ReconcilerSpec FOR_REPLICATION_CONTROLLERS = ReconcilerSpec.pausable(
            "replicationcontroller",
            List.of(REPLICATION_CONTROLLERS, PODS),
            context -> new ReplicaSetReconciler(context, REPLICATION_CONTROLLERS));

    private final ReconcilerContext context;
    private final ApiResource type;
    private final PodCreator creator;

    private ReplicaSetReconciler(ReconcilerContext context, ApiResource type) {
        this.type = type;
        this.context = context;
        this.creator = new PodCreator(context);
        context.limitQueue(() -> context.stored().keys(type, null));
    }

    @Override
    public void missedChanges() {
        creator.forgetAbsent();
    }

    @Override
    public void changed(ObjectKey key, @Nullable ObjectNode old, @Nullable ObjectNode current) {
        if (PODS.isKindOf(key)) {
            Adoption.enqueueOwners(context, type, old, current);
        } else if (current == null) {
            creator.forget(Objects.requireNonNull(old));
        } else if (type.isKindOf(key)
                && (old == null || Metadata.generation(old) != Metadata.generation(current) || !isFailing(current))) {
            // Status updates of a failing set are ignored, so that our own failure report does not cut the back-off
            // short.
            context.enqueue(key);
        }
    }

    private static boolean isFailing(JsonNode set) {
        return StatusConditions.isTrue(set.path("status"), "ReplicaFailure");
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The inner future is returned through thenCompose.
    public CompletionStage<?> reconcile(ObjectKey key) {
        ObjectNode set = context.stored().get(key);
        if (set == null) {
            return completedFuture(null);
        }
        WritePlan adoption = Adoption.plan(context.stored(), set, PODS);
        if (!adoption.steps().isEmpty()) {
            return context.run(key, set, adoption);
        }
        creator.settle(set);
        int missing = Metadata.isDeleting(set)
                ? 0
                : set.path("spec").path("replicas").asInt()
                        - (int) activePods(set).count();
        int count = Math.min(Math.abs(missing), PodCreator.countMax(set));
        CompletableFuture<?> change = missing > 0
                ? creator.create(
                        set,
                        Stream.generate(() -> PodCreator.fromTemplate(set, "-"))
                                .limit(count)
                                .toList())
                : remove(set, count).thenRun(() -> creator.rest(set, 0));
        return change.handle((_, failure) -> {
                    if (failure == null) {
                        return context.run(key, set, statusPlan(set, "", ""));
                    }
                    // If the outcome is unknown, write no status: the pods cannot be counted, and a rollout must
                    // wait for a correct count.
                    WritePlan report = !WriteFailures.isRefusal(failure)
                            ? new WritePlan()
                            : statusPlan(
                                    set, missing > 0 ? "FailedCreate" : "FailedDelete", WriteFailures.message(failure));
                    return context.run(key, set, report).thenCompose(_ -> change);
                })
                .thenCompose(result -> result.thenApply(_ -> key));
    }

    private Stream<ObjectNode> activePods(ObjectNode set) {
        return context.stored().controlledBy(set, PODS).filter(PodFacts::isActive);
    }

    private CompletableFuture<?> remove(ObjectNode set, int count) {
        ClusterTime time = context.time();
        long nowMillis = time.dateMillis();
        List<ObjectNode> removed = count == 0
                ? List.of()
                : RemovalOrder.first(
                        count, () -> activePods(set), pod -> PodSummary.availableMillis(set, pod, time) <= nowMillis);
        return CompletableFuture.allOf(removed.stream()
                .map(pod -> context.run(
                        type.keyOf(set),
                        set,
                        new WritePlan()
                                .delete(PODS, pod)
                                .normal("SuccessfulDelete", "Deleted pod: " + Metadata.name(pod))))
                .toArray(CompletableFuture<?>[]::new));
    }

    /// Returns the plan that updates the status of a ReplicaSet.
    ///
    /// @param reason the reason why pods could not be created or deleted; empty if there was no
    ///     failure
    private WritePlan statusPlan(ObjectNode set, String reason, String message) {
        ClusterTime time = context.time();
        long nowMillis = time.dateMillis();
        var plan = new WritePlan();
        var labels = LabelSelector.ofLabels(set.at("/spec/template/metadata/labels"));
        int replicas = 0;
        int labeled = 0;
        int ready = 0;
        int available = 0;
        for (Iterator<ObjectNode> pods = activePods(set).iterator(); pods.hasNext(); ) {
            ObjectNode pod = pods.next();
            replicas++;
            labeled += labels.selects(pod) ? 1 : 0;
            ready += PodFacts.isReady(pod) ? 1 : 0;
            long availableMillis = PodSummary.availableMillis(set, pod, time);
            if (availableMillis <= nowMillis) {
                available++;
            } else {
                plan.againAt(availableMillis);
            }
        }
        ObjectNode status = StatusConditions.statusOf(set)
                .put("replicas", replicas)
                .put("observedGeneration", Metadata.generation(set));
        StatusConditions.count(status, "fullyLabeledReplicas", labeled);
        StatusConditions.count(status, "readyReplicas", ready);
        StatusConditions.count(status, "availableReplicas", available);
        if (reason.isEmpty()) {
            StatusConditions.remove(status, "ReplicaFailure");
        } else if (!isFailing(set)) {
            StatusConditions.set(status, "ReplicaFailure", "True", reason, message, nowMillis);
        }
        return plan.status(type, set, status);
    }
}
