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

/// Deletes the pods that do not tolerate a taint of their node, and those whose node is gone.
///
/// While no node is ready, the fault is more likely in the network or the cluster, and the pods have no
/// place to go. So the failure of a node counts only from the time at which this leader knows a ready one.
public final class PodEvictor implements ObjectReconciler {
    public static final ReconcilerSpec SPEC = new ReconcilerSpec("pod-eviction", List.of(NODES, PODS), PodEvictor::new);

    private static final String DISRUPTION = "DisruptionTarget";

    private final ReconcilerContext context;
    private final Set<String> readyNodes = new HashSet<>();

    /// When a pod was first seen without its node, which may be about to register again.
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
                    : giveUp(pod, "PodGC: node no longer exists");
        }
        strandedMillis.remove(key);
        if (Metadata.isDeleting(pod)) {
            boolean isOff = !readyNodes.contains(PodFacts.node(pod))
                    && node.path("spec")
                            .path("taints")
                            .findValuesAsText("key")
                            .contains("node.kubernetes.io/out-of-service");
            return isOff ? giveUp(pod, "PodGC: node is out of service") : completedFuture(null);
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

    /// Deletes a pod whose end no node will confirm.
    private CompletableFuture<?> giveUp(ObjectNode pod, String message) {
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
