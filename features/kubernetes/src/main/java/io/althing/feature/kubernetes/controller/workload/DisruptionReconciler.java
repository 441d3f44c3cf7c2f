package io.althing.feature.kubernetes.controller.workload;

import static io.althing.feature.kubernetes.object.ApiResource.DISRUPTION_BUDGETS;
import static io.althing.feature.kubernetes.object.ApiResource.PODS;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.ObjectLookup;
import io.althing.feature.kubernetes.controller.ObjectReconciler;
import io.althing.feature.kubernetes.controller.PodFacts;
import io.althing.feature.kubernetes.controller.ReconcilerContext;
import io.althing.feature.kubernetes.controller.ReconcilerSpec;
import io.althing.feature.kubernetes.controller.StatusConditions;
import io.althing.feature.kubernetes.controller.WritePlan;
import io.althing.feature.kubernetes.object.DisruptionRules;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.ObjectKey;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Writes the status of each PodDisruptionBudget. An eviction does not rely on these numbers, but
/// counts the pods itself.
public final class DisruptionReconciler implements ObjectReconciler {
    public static final ReconcilerSpec SPEC =
            ReconcilerSpec.pausable("disruption", List.of(DISRUPTION_BUDGETS), DisruptionReconciler::new);

    /// A budget rests for a millisecond for this many pods that it has read.
    private static final int PODS_PER_MILLI = 2;

    private static final int RECHECK_MILLIS = 30_000;

    private final ReconcilerContext context;

    private DisruptionReconciler(ReconcilerContext context) {
        this.context = context;
        context.limitQueue(() -> context.stored().keys(DISRUPTION_BUDGETS, null));
    }

    @Override
    public void changed(ObjectKey key, @Nullable ObjectNode old, @Nullable ObjectNode current) {
        if (DISRUPTION_BUDGETS.isKindOf(key)) {
            context.enqueue(key);
        } else if (PODS.isKindOf(key)) {
            context.enqueueAll(context.stored().keys(DISRUPTION_BUDGETS, key.namespace()));
        }
    }

    @Override
    public CompletionStage<?> reconcile(ObjectKey key) {
        ObjectLookup objects = context.stored();
        ObjectNode budget = objects.get(key);
        if (budget == null) {
            return completedFuture(null);
        }
        JsonNode labels = budget.at("/spec/selector/matchLabels");
        Stream<ObjectNode> candidates = labels.isEmpty()
                ? objects.load(objects.keys(PODS, key.namespace()))
                : objects.podsWithLabels(key.namespace(), labels);
        ObjectNode disrupted = ObjectJson.object();
        int read = 0;
        int selected = 0;
        int healthy = 0;
        for (Iterator<ObjectNode> pods = candidates.iterator(); pods.hasNext(); read++) {
            ObjectNode pod = pods.next();
            if (!DisruptionRules.selects(budget, pod)) {
                continue;
            }
            selected++;
            if (Metadata.isDeleting(pod)) {
                continue;
            }
            if (DisruptionRules.isDisrupted(budget, pod, context.time())) {
                disrupted.set(
                        Metadata.name(pod), budget.at("/status/disruptedPods").path(Metadata.name(pod)));
            } else if (PodFacts.isReady(pod)) {
                healthy++;
            }
        }
        context.rest(key, read / PODS_PER_MILLI);
        ObjectNode status = statusOf(budget, selected, healthy).without("disruptedPods");
        var plan = new WritePlan();
        if (!disrupted.isEmpty()) {
            status.set("disruptedPods", disrupted);
            plan.againAt(context.nowMillis() + RECHECK_MILLIS);
        }
        return context.run(key, budget, plan.status(DISRUPTION_BUDGETS, budget, status));
    }

    private ObjectNode statusOf(ObjectNode budget, int selected, int healthy) {
        long desired = DisruptionRules.desiredHealthy(budget, selected);
        long allowed = Math.max(0, healthy - desired);
        ObjectNode status = StatusConditions.statusOf(budget)
                .put("observedGeneration", Metadata.generation(budget))
                .put("expectedPods", selected)
                .put("currentHealthy", healthy)
                .put("desiredHealthy", desired)
                .put("disruptionsAllowed", allowed);
        StatusConditions.set(
                        status,
                        "DisruptionAllowed",
                        allowed > 0 ? "True" : "False",
                        allowed > 0 ? "SufficientPods" : "InsufficientPods",
                        "",
                        context.nowMillis())
                .put("observedGeneration", Metadata.generation(budget));
        return status;
    }
}
