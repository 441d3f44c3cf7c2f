package io.althing.feature.kubernetes.controller.workload;

import static io.althing.feature.kubernetes.object.ApiResource.CONTROLLER_REVISIONS;
import static io.althing.feature.kubernetes.object.ApiResource.PODS;
import static io.althing.feature.kubernetes.object.ApiResource.STATEFUL_SETS;
import static io.althing.feature.kubernetes.object.ApiResource.VOLUME_CLAIMS;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.ObjectLookup;
import io.althing.feature.kubernetes.controller.ObjectReconciler;
import io.althing.feature.kubernetes.controller.ReconcilerContext;
import io.althing.feature.kubernetes.controller.ReconcilerSpec;
import io.althing.feature.kubernetes.controller.WritePlan;
import io.althing.feature.kubernetes.object.LocalVolumes;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectKey;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// Runs the numbered pods of StatefulSets. [StatefulSetStep] decides each step.
public final class StatefulSetReconciler implements ObjectReconciler {
    public static final ReconcilerSpec SPEC = ReconcilerSpec.pausable(
            "statefulset",
            List.of(STATEFUL_SETS, CONTROLLER_REVISIONS, PODS, VOLUME_CLAIMS),
            StatefulSetReconciler::new);

    private final ReconcilerContext context;
    private final PodCreator creator;

    private StatefulSetReconciler(ReconcilerContext context) {
        this.context = context;
        this.creator = new PodCreator(context);
        context.limitQueue(() -> context.stored().keys(STATEFUL_SETS, null));
    }

    @Override
    public void changed(ObjectKey key, @Nullable ObjectNode old, @Nullable ObjectNode current) {
        if (STATEFUL_SETS.isKindOf(key)) {
            context.enqueue(key);
        } else if (PODS.isKindOf(key) || CONTROLLER_REVISIONS.isKindOf(key)) {
            Adoption.enqueueOwners(context, STATEFUL_SETS, old, current);
        } else if (VOLUME_CLAIMS.isKindOf(key) && old != null && current == null) {
            String set = Metadata.annotation(old, LocalVolumes.STATEFUL_SET);
            if (set.matches("[a-z0-9-]{1,63}")) {
                context.enqueue(STATEFUL_SETS.key(key.namespace(), set));
            }
        }
    }

    @Override
    public CompletionStage<?> reconcile(ObjectKey key) {
        ObjectLookup objects = context.stored();
        ObjectNode set = objects.get(key);
        if (set == null || Metadata.isDeleting(set)) {
            return completedFuture(null);
        }
        var history = new TemplateHistory(objects, STATEFUL_SETS, set);
        WritePlan preparation = history.plan();
        if (preparation.steps().isEmpty()) {
            preparation = Adoption.plan(objects, set, PODS, pod -> StatefulSetStep.ordinalOf(set, pod) >= 0);
        }
        if (!preparation.steps().isEmpty()) {
            return context.run(key, set, preparation);
        }
        var step = new StatefulSetStep(objects, set, history, context.time());
        List<ObjectNode> newPods = step.newPods;
        context.rest(key, step.costMillis());
        return context.run(key, set, step.plan).thenCompose(_ -> creator.create(set, newPods));
    }
}
