package io.althing.feature.kubernetes.controller.workload;

import static io.althing.feature.kubernetes.object.ApiResource.DEPLOYMENTS;
import static io.althing.feature.kubernetes.object.ApiResource.PODS;
import static io.althing.feature.kubernetes.object.ApiResource.REPLICA_SETS;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.ObjectLookup;
import io.althing.feature.kubernetes.controller.ObjectReconciler;
import io.althing.feature.kubernetes.controller.Owners;
import io.althing.feature.kubernetes.controller.PodFacts;
import io.althing.feature.kubernetes.controller.ReconcilerContext;
import io.althing.feature.kubernetes.controller.ReconcilerSpec;
import io.althing.feature.kubernetes.controller.WritePlan;
import io.althing.feature.kubernetes.object.ObjectKey;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// Rolls Deployments out through their ReplicaSets. [Rollout] decides each step.
public final class DeploymentReconciler implements ObjectReconciler {
    public static final ReconcilerSpec SPEC =
            ReconcilerSpec.pausable("deployment", List.of(DEPLOYMENTS, REPLICA_SETS, PODS), DeploymentReconciler::new);

    private final ReconcilerContext context;

    private DeploymentReconciler(ReconcilerContext context) {
        this.context = context;
        context.limitQueue(() -> context.stored().keys(DEPLOYMENTS, null));
    }

    @Override
    public void changed(ObjectKey key, @Nullable ObjectNode old, @Nullable ObjectNode current) {
        if (DEPLOYMENTS.isKindOf(key)) {
            context.enqueue(key);
        } else if (REPLICA_SETS.isKindOf(key)) {
            Adoption.enqueueOwners(context, DEPLOYMENTS, old, current);
        } else if (PODS.isKindOf(key) && old != null && (current == null || PodFacts.hasEnded(current))) {
            // The strategy Recreate waits for terminating pods, which no ReplicaSet status counts, so react to the
            // pod itself.
            ObjectKey set = context.stored()
                    .keyOfUid(Owners.controllerOf(old).path("uid").asText());
            context.enqueueController(set == null ? null : context.stored().get(set), DEPLOYMENTS);
        }
    }

    @Override
    public CompletionStage<?> reconcile(ObjectKey key) {
        ObjectLookup objects = context.stored();
        ObjectNode deployment = objects.get(key);
        if (deployment == null) {
            return completedFuture(null);
        }
        WritePlan adoption = Adoption.plan(objects, deployment, REPLICA_SETS);
        return context.run(
                key,
                deployment,
                adoption.steps().isEmpty() ? Rollout.plan(deployment, objects, context.time()) : adoption);
    }
}
