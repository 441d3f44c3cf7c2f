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
import io.althing.feature.kubernetes.controller.StoredObjects;
import io.althing.feature.kubernetes.controller.WritePlan;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.object.ObjectTags;
import io.althing.store.module.ClusterTime;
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
    private final ControllerSettings settings;
    private final Set<String> readyNodes = new HashSet<>();

    /// The time at which each pod was first seen without its Node. The pod is kept for a grace
    /// period, because the node may register again. If the map is full, the grace period of further
    /// pods starts later.
    private final Map<ObjectKey, Long> strandedMillis = new HashMap<>();

    private long anyReadyMillis = Long.MAX_VALUE;

    private PodEvictor(ReconcilerContext context) {
        this.context = context;
        this.settings = context.platform().provided(ControllerSettings.class);
        context.limitQueue(() -> context.stored().taggedWithPrefix(PODS, ObjectTags.BOUND));
    }

    @Override
    public void missedChanges() {
        StoredObjects stored = context.stored();
        strandedMillis.keySet().removeIf(key -> stored.get(key) == null);
        readyNodes.clear();
        stored.load(stored.keys(NODES, null))
                .filter(PodEvictor::isReady)
                .forEach(node -> readyNodes.add(Metadata.name(node)));
        followReadyNodes();
    }

    private static boolean isReady(@Nullable ObjectNode node) {
        return node != null && NodeTaints.readiness(node).equals("True");
    }

    private void followReadyNodes() {
        if (readyNodes.isEmpty()) {
            anyReadyMillis = Long.MAX_VALUE;
        } else if (anyReadyMillis == Long.MAX_VALUE) {
            anyReadyMillis = context.nowMillis();
            context.sweepAgain();
        }
    }

    @Override
    public void changed(ObjectKey key, @Nullable ObjectNode old, @Nullable ObjectNode current) {
        if (PODS.isKindOf(key) && current == null) {
            strandedMillis.remove(key);
        } else if (PODS.isKindOf(key)
                && current != null
                && !PodFacts.node(current).isEmpty()) {
            context.enqueue(key);
        } else if (NODES.isKindOf(key)) {
            if (isReady(current)) {
                readyNodes.add(key.name());
            } else {
                readyNodes.remove(key.name());
            }
            followReadyNodes();
            if (old == null
                    || current == null
                    || isReady(old) != isReady(current)
                    || !old.path("spec").equals(current.path("spec"))) {
                context.enqueueAll(context.stored().tagged(PODS, null, ObjectTags.node(key.name())));
            }
        }
    }

    @Override
    public CompletionStage<?> reconcile(ObjectKey key) {
        ObjectNode pod = context.stored().get(key);
        if (pod == null || PodFacts.node(pod).isEmpty()) {
            return completedFuture(null);
        }
        ClusterTime time = context.time();
        long nowMillis = time.dates().millis();
        ObjectNode node = context.stored().get(NODES.key("", PodFacts.node(pod)));
        if (node == null) {
            if (strandedMillis.size() < settings.queueKeysMax()) {
                strandedMillis.putIfAbsent(key, nowMillis);
            }
            long dueMillis = time.endDateOf(
                    strandedMillis.getOrDefault(key, nowMillis),
                    settings.nodeGrace().toMillis());
            return dueMillis > nowMillis
                    ? context.run(key, pod, new WritePlan().againAt(dueMillis))
                    : forceDelete(pod, "PodGC: node no longer exists").thenRun(() -> strandedMillis.remove(key));
        }
        strandedMillis.remove(key);
        if (Metadata.isDeleting(pod)) {
            boolean isOff = !isReady(node)
                    && node.path("spec")
                            .path("taints")
                            .findValuesAsText("key")
                            .contains("node.kubernetes.io/out-of-service");
            return isOff ? forceDelete(pod, "PodGC: node is out of service") : completedFuture(null);
        }
        long dueMillis = NodeTaints.evictionMillis(pod, node, anyReadyMillis, time);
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
