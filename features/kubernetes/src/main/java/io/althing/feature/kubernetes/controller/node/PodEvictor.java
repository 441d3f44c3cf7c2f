package io.althing.feature.kubernetes.controller.node;

import static io.althing.feature.kubernetes.object.ApiResource.NODES;
import static io.althing.feature.kubernetes.object.ApiResource.PODS;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.ControllerSettings;
import io.althing.feature.kubernetes.controller.ObjectReconciler;
import io.althing.feature.kubernetes.controller.PodFacts;
import io.althing.feature.kubernetes.controller.ReconcilerContext;
import io.althing.feature.kubernetes.controller.ReconcilerSpec;
import io.althing.feature.kubernetes.controller.StatusConditions;
import io.althing.feature.kubernetes.controller.WritePlan;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.ObjectKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// Deletes the pods that do not tolerate a taint of their node, and the pods whose node no longer
/// exists.
///
/// While no node at all is ready, the fault is more likely in the network or in the cluster, and
/// evicted pods would have nowhere to go. So the failure of a node counts only from the time at
/// which this leader sees at least one ready node.
public final class PodEvictor implements ObjectReconciler {
    public static final ReconcilerSpec SPEC = new ReconcilerSpec("pod-eviction", List.of(NODES, PODS), PodEvictor::new);

    private static final String DISRUPTION = "DisruptionTarget";

    private final ReconcilerContext context;
    private final Set<String> readyNodes = new HashSet<>();

    /// The time at which each pod was first seen without its Node. The pod is kept for a grace
    /// period, because the node may register again.
    private final Map<ObjectKey, Long> strandedMillis = new HashMap<>();

    private long anyReadyMillis = Long.MAX_VALUE;

    private PodEvictor(ReconcilerContext context) {
        this.context = context;
    }

    @Override
    public void changed(ObjectKey key, @Nullable ObjectNode old, @Nullable ObjectNode current) {
        if (PODS.isKindOf(key) && current == null) {
            strandedMillis.remove(key);
        } else if (PODS.isKindOf(key)) {
            context.enqueue(key);
        } else if (NODES.isKindOf(key)) {
            if (current != null && NodeTaints.readiness(current).equals("True")) {
                readyNodes.add(key.name());
            } else {
                readyNodes.remove(key.name());
            }
            if (readyNodes.isEmpty()) {
                anyReadyMillis = Long.MAX_VALUE;
            } else if (anyReadyMillis == Long.MAX_VALUE) {
                anyReadyMillis = context.nowMillis();
                context.cache().keys(PODS).forEach(context::enqueue);
            }
            context.cache().podsOn(key.name()).forEach(pod -> context.enqueue(PODS.keyOf(pod)));
        }
    }

    @Override
    public CompletionStage<?> reconcile(ObjectKey key) {
        ObjectNode pod = context.cache().get(key);
        if (pod == null || PodFacts.node(pod).isEmpty()) {
            return completedFuture(null);
        }
        long nowMillis = context.nowMillis();
        ObjectNode node = context.cache().get(NODES.key("", PodFacts.node(pod)));
        if (node == null) {
            long dueMillis = strandedMillis.computeIfAbsent(key, _ -> nowMillis)
                    + context.platform()
                            .provided(ControllerSettings.class)
                            .nodeGrace()
                            .toMillis();
            return dueMillis > nowMillis
                    ? context.run(key, pod, new WritePlan().againAt(dueMillis))
                    : forceDelete(pod, "PodGC: node no longer exists");
        }
        strandedMillis.remove(key);
        if (Metadata.isDeleting(pod)) {
            boolean isOff = !readyNodes.contains(PodFacts.node(pod))
                    && node.path("spec")
                            .path("taints")
                            .findValuesAsText("key")
                            .contains("node.kubernetes.io/out-of-service");
            return isOff ? forceDelete(pod, "PodGC: node is out of service") : completedFuture(null);
        }
        long dueMillis = NodeTaints.evictionMillis(pod, node, anyReadyMillis, nowMillis);
        if (dueMillis > nowMillis) {
            return context.run(key, pod, new WritePlan().againAt(dueMillis));
        }
        return disrupt(
                        pod,
                        PodFacts.phase(pod),
                        "DeletionByTaintManager",
                        "Taint manager: deleting due to NoExecute taint",
                        ObjectJson.object())
                .thenRun(() -> context.normal(
                        pod, "TaintManagerEviction", "Marking for deletion Pod " + key.namespace() + "/" + key.name()));
    }

    /// Force-deletes a pod whose termination no node will ever confirm.
    private CompletableFuture<?> forceDelete(ObjectNode pod, String message) {
        return disrupt(
                pod,
                PodFacts.hasEnded(pod) ? PodFacts.phase(pod) : "Failed",
                "DeletionByPodGC",
                message,
                ObjectJson.object().put("gracePeriodSeconds", 0));
    }

    private CompletableFuture<?> disrupt(
            ObjectNode pod, String phase, String reason, String message, ObjectNode deleteOptions) {
        ObjectNode marked = pod.deepCopy();
        StatusConditions.set(
                marked.withObjectProperty("status").put("phase", phase),
                DISRUPTION,
                "True",
                reason,
                message,
                context.nowMillis());
        return context.api()
                .update(PODS, marked, context.options().of("status"))
                .thenCompose(written -> context.delete(PODS, written.object(), deleteOptions));
    }
}
