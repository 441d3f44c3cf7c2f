package io.althing.feature.kubernetes.controller.workload;

import static io.althing.feature.kubernetes.object.ApiResource.CONTROLLER_REVISIONS;
import static io.althing.feature.kubernetes.object.ApiResource.DAEMON_SETS;
import static io.althing.feature.kubernetes.object.ApiResource.NODES;
import static io.althing.feature.kubernetes.object.ApiResource.PODS;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.ObjectLookup;
import io.althing.feature.kubernetes.controller.ObjectReconciler;
import io.althing.feature.kubernetes.controller.ReconcilerContext;
import io.althing.feature.kubernetes.controller.ReconcilerSpec;
import io.althing.feature.kubernetes.controller.WritePlan;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectKey;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs one pod of each DaemonSet on each suitable node. [DaemonSetStep] decides each step.
public final class DaemonSetReconciler implements ObjectReconciler {
    public static final ReconcilerSpec SPEC = ReconcilerSpec.pausable(
            "daemonset", List.of(DAEMON_SETS, CONTROLLER_REVISIONS, PODS, NODES), DaemonSetReconciler::new);

    /// Each step reads all nodes. So a DaemonSet rests for a millisecond for this many of them.
    private static final int NODES_PER_MILLI_OF_REST = 5;

    private final ReconcilerContext context;
    private final PodCreator creator;

    private DaemonSetReconciler(ReconcilerContext context) {
        this.context = context;
        this.creator = new PodCreator(context);
        context.limitQueue(() -> context.stored().keys(DAEMON_SETS, null));
    }

    @Override
    public void missedChanges() {
        creator.forgetAbsent();
    }

    @Override
    public void changed(ObjectKey key, @Nullable ObjectNode old, @Nullable ObjectNode current) {
        if (DAEMON_SETS.isKindOf(key)) {
            context.enqueue(key);
            if (old != null && current == null) {
                creator.forget(old);
            }
        } else if (PODS.isKindOf(key) || CONTROLLER_REVISIONS.isKindOf(key)) {
            Adoption.enqueueOwners(context, DAEMON_SETS, old, current);
        } else if (NODES.isKindOf(key)
                && (old == null
                        || current == null
                        || Stream.of("/spec/taints", "/metadata/labels")
                                .anyMatch(each -> !old.at(each).equals(current.at(each))))) {
            context.enqueueAll(context.stored().keys(DAEMON_SETS, null));
        }
    }

    @Override
    public CompletionStage<?> reconcile(ObjectKey key) {
        ObjectLookup objects = context.stored();
        ObjectNode set = objects.get(key);
        if (set == null || Metadata.isDeleting(set)) {
            return completedFuture(null);
        }
        var history = new TemplateHistory(objects, DAEMON_SETS, set);
        WritePlan preparation = history.plan();
        if (preparation.steps().isEmpty()) {
            preparation = Adoption.plan(objects, set, PODS);
        }
        if (!preparation.steps().isEmpty()) {
            return context.run(key, set, preparation);
        }
        creator.settle(set);
        var step = new DaemonSetStep(objects, set, history, context.time());
        List<ObjectNode> newPods = step.newPods;
        context.rest(key, step.nodeCount / NODES_PER_MILLI_OF_REST);
        return context.run(key, set, step.plan).thenCompose(_ -> creator.create(set, newPods));
    }
}
