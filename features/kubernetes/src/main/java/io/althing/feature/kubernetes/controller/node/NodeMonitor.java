package io.althing.feature.kubernetes.controller.node;

import static io.althing.feature.kubernetes.object.ApiResource.LEASES;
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
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.object.ObjectTags;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Marks a node as unreachable when neither its Lease nor its status has been renewed within the
/// grace period, and marks its pods as not ready. It also keeps the taints of each node in sync
/// with the node's conditions.
public final class NodeMonitor implements ObjectReconciler {
    public static final ReconcilerSpec SPEC = new ReconcilerSpec("node-lifecycle", List.of(NODES), NodeMonitor::new);

    private static final String LEASE_NAMESPACE = "kube-node-lease";
    private static final int POD_WRITES_MAX = 128;

    private final ReconcilerContext context;
    private final Map<String, NodeSilence> silences = new HashMap<>();

    private NodeMonitor(ReconcilerContext context) {
        this.context = context;
    }

    /// Starts a new grace period for each node whose heartbeat may have been missed.
    @Override
    public void missedChanges() {
        Map<String, NodeSilence> before = new HashMap<>(silences);
        silences.clear();
        context.stored().keys(NODES, null).forEach(key -> {
            long revision = latestRevision(key.name());
            NodeSilence silence = before.get(key.name());
            if (silence == null || silence.revision < revision) {
                silence = new NodeSilence(context.platform().nanoTime());
                silence.revision = revision;
            }
            silences.put(key.name(), silence);
            context.enqueue(key);
        });
    }

    /// Returns the revision of the last change of a node or of its Lease.
    private long latestRevision(String node) {
        return context.stored()
                .load(Stream.of(NODES.key("", node), LEASES.key(LEASE_NAMESPACE, node)))
                .mapToLong(Metadata::revision)
                .max()
                .orElse(0);
    }

    @Override
    public void changed(ObjectKey key, @Nullable ObjectNode old, @Nullable ObjectNode current) {
        long nowNanos = context.platform().nanoTime();
        boolean isLease = LEASES.isKindOf(key) && key.namespace().equals(LEASE_NAMESPACE);
        if (NODES.isKindOf(key) && current == null) {
            silences.remove(key.name());
        } else if (NODES.isKindOf(key) && old == null) {
            silences.put(key.name(), new NodeSilence(nowNanos));
        }
        if ((isLease || NODES.isKindOf(key)) && silences.get(key.name()) instanceof NodeSilence silence) {
            if (old != null && current != null && (isLease || hasReported(old, current))) {
                silence.heard(nowNanos);
            }
            silence.revision = Math.max(silence.revision, current == null ? 0 : Metadata.revision(current));
            context.enqueue(NODES.key("", key.name()));
        }
    }

    private static boolean hasReported(ObjectNode old, ObjectNode current) {
        return !NodeTaints.readiness(current).equals("Unknown")
                && !old.path("status").equals(current.path("status"));
    }

    @Override
    public CompletionStage<?> reconcile(ObjectKey key) {
        ObjectNode node = context.stored().get(key);
        NodeSilence silence = silences.get(key.name());
        if (node == null || silence == null) {
            return completedFuture(null);
        }
        WritePlan plan = plan(key, node, silence);
        // The plan may be based on a heartbeat that the silence does not reflect yet. That change is about to be
        // reported, and enqueues the node again.
        return latestRevision(key.name()) > silence.revision ? completedFuture(null) : context.run(key, node, plan);
    }

    private WritePlan plan(ObjectKey key, ObjectNode node, NodeSilence silence) {
        long nowMillis = context.nowMillis();
        long graceMillis = graceMillis(key.name());
        boolean isSilent = silence.exceeds(graceMillis, context.platform().nanoTime());
        boolean isUnknown = NodeTaints.readiness(node).equals("Unknown");
        var plan = new WritePlan();
        if (isSilent && !isUnknown) {
            return plan.status(NODES, node, unknownStatus(node, nowMillis))
                    .normal("NodeNotReady", "Node " + key.name() + " status is now: NodeNotReady");
        } else if (!isSilent) {
            plan.againAt(nowMillis + NodeSilence.checkMillis(graceMillis));
        }
        ObjectNode tainted = NodeTaints.updated(node, nowMillis);
        if (!tainted.equals(node)) {
            plan.update(NODES, tainted);
        }
        // Leave the pods alone once the agent is back: it may report its pods before it reports the node.
        if (isUnknown && (isSilent || !silence.wasHeard())) {
            List<ObjectNode> pods = context.stored()
                    .load(context.stored().tagged(PODS, null, ObjectTags.node(key.name())))
                    .filter(pod -> PodFacts.isReady(pod) && PodFacts.node(pod).equals(key.name()))
                    .limit(POD_WRITES_MAX)
                    .toList();
            for (ObjectNode pod : pods) {
                ObjectNode status = StatusConditions.statusOf(pod);
                StatusConditions.set(
                        status,
                        "Ready",
                        "False",
                        "NodeNotReady",
                        "Node " + key.name() + " has stopped reporting",
                        nowMillis);
                plan.status(PODS, pod, status);
            }
            if (pods.size() == POD_WRITES_MAX) {
                plan.againAt(nowMillis + NodeSilence.checkMillis(graceMillis));
            }
        }
        return plan;
    }

    private long graceMillis(String node) {
        ObjectNode lease = context.stored().get(LEASES.key(LEASE_NAMESPACE, node));
        long seconds = lease == null
                ? 0
                : lease.path("spec").path("leaseDurationSeconds").asLong();
        return seconds > 0
                ? seconds * 1000
                : context.platform()
                        .provided(ControllerSettings.class)
                        .nodeGrace()
                        .toMillis();
    }

    private static ObjectNode unknownStatus(ObjectNode node, long nowMillis) {
        ObjectNode status = StatusConditions.statusOf(node);
        for (String type : List.of("Ready", "MemoryPressure", "DiskPressure", "PIDPressure")) {
            if (StatusConditions.find(status, type).isObject()) {
                StatusConditions.set(
                        status,
                        type,
                        "Unknown",
                        "NodeStatusUnknown",
                        "Kubelet stopped posting node status.",
                        nowMillis);
            } else if (type.equals("Ready")) {
                StatusConditions.set(
                        status,
                        type,
                        "Unknown",
                        "NodeStatusNeverUpdated",
                        "Kubelet never posted node status.",
                        nowMillis);
            }
        }
        return status;
    }
}
