package io.althing.feature.kubernetes.scheduler;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.PodFacts;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.platform.program.ProgramException;
import io.althing.platform.program.Steps;
import io.althing.store.data.Limit;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Chooses nodes for the pending pods one at a time, ordered by priority and then by age. A pod
/// counts against its node as soon as it is chosen, so the next decision need not wait for the
/// binding.
final class SchedulingQueue {
    @Limit(of = "steps of the scheduler for one pod", beyond = "the pod stays pending")
    private static final long STEPS_MAX = 2_000_000;

    private final Function<String, JsonNode> namespaces;
    private final NodeLoads loads = new NodeLoads();
    private final Map<ObjectKey, Entry> unbound = new TreeMap<>();
    private final NavigableSet<Entry> waiting = new TreeSet<>(Comparator.comparingLong((Entry each) -> -each.priority)
            .thenComparingLong(each -> each.creationMillis)
            .thenComparing(each -> each.key));

    /// The pods that fit on no node. They are retried after a change that may let them fit.
    private final Set<ObjectKey> unfit = new TreeSet<>();

    private boolean canRetryHelp;
    private boolean hasUnfitThatNeedPods;

    private static final class Entry {
        final ObjectKey key;
        final ObjectNode pod;
        final long priority;
        final long creationMillis;

        @Nullable
        Placement placement;

        Entry(ObjectKey key, ObjectNode pod) {
            this.key = key;
            this.pod = pod;
            priority = pod.at("/spec/priority").asLong();
            creationMillis = Metadata.creationMillis(pod);
        }
    }

    /// @param namespaces returns the Namespace object for a name, or a missing node for an unknown
    ///     name
    SchedulingQueue(Function<String, JsonNode> namespaces) {
        this.namespaces = namespaces;
    }

    void nodeChanged(String name, @Nullable JsonNode old, @Nullable JsonNode node) {
        loads.setNode(name, node);
        if (differ(old, node, "/spec", "/metadata/labels", "/status/allocatable")) {
            retryLater();
        }
    }

    void podChanged(ObjectKey key, @Nullable ObjectNode old, @Nullable ObjectNode pod) {
        if (pod != null && !PodFacts.hasEnded(pod) && !PodFacts.node(pod).isEmpty()) {
            Placement expected = placement(key);
            leaveQueue(key);
            loads.place(key, PodDemand.of(pod), PodFacts.node(pod));
            boolean hasMoved = expected != null
                    ? !expected.node().equals(PodFacts.node(pod))
                    : old != null && differ(old, pod, "/spec", "/metadata/labels", "/metadata/deletionTimestamp");
            if (hasMoved || (hasUnfitThatNeedPods && differ(old, pod, "/spec/nodeName"))) {
                retryLater();
            }
        } else if (pod == null || !isOurs(pod)) {
            forget(key);
        } else if (!isDecided(key, pod)) {
            forget(key);
            var entry = new Entry(key, pod);
            unbound.put(key, entry);
            waiting.add(entry);
        }
    }

    /// Returns whether the earlier decision for a pod still stands. A chosen node is kept through
    /// any change of the pod, because its binding may still succeed.
    private boolean isDecided(ObjectKey key, ObjectNode pod) {
        Entry entry = unbound.get(key);
        return entry != null
                && entry.placement != null
                && Metadata.uid(entry.pod).equals(Metadata.uid(pod))
                && (!entry.placement.node().isEmpty() || !differ(entry.pod, pod, "/spec", "/metadata/labels"));
    }

    private static boolean isOurs(JsonNode pod) {
        return PodFacts.isActive(pod)
                && pod.at("/spec/schedulerName").asText().equals("default-scheduler")
                && pod.at("/spec/schedulingGates").isEmpty();
    }

    private static boolean differ(@Nullable JsonNode old, @Nullable JsonNode current, String... pointers) {
        return old == null
                || current == null
                || Stream.of(pointers).anyMatch(each -> !old.at(each).equals(current.at(each)));
    }

    /// Removes a pod from the queue, and frees its resources on its node.
    void forget(ObjectKey key) {
        leaveQueue(key);
        if (loads.remove(key)) {
            retryLater();
        }
    }

    private void leaveQueue(ObjectKey key) {
        Entry entry = unbound.remove(key);
        if (entry != null) {
            waiting.remove(entry);
            unfit.remove(key);
        }
    }

    /// Records that the cluster has changed, so that the pods which fit on no node are worth trying
    /// again.
    void retryLater() {
        canRetryHelp |= !unfit.isEmpty();
    }

    boolean canRetryHelp() {
        return canRetryHelp;
    }

    void retry() {
        unfit.forEach(key -> waiting.add(Objects.requireNonNull(unbound.get(key))));
        unfit.clear();
        canRetryHelp = false;
        hasUnfitThatNeedPods = false;
    }

    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    /// Makes the decision for the first waiting pod, and returns the pod's key.
    ObjectKey decideNext() {
        Entry entry = waiting.removeFirst();
        PodDemand demand = PodDemand.of(entry.pod);
        Placement placement;
        try {
            placement = Placement.choose(demand, loads, namespaces, new Steps("scheduling", STEPS_MAX));
        } catch (ProgramException e) {
            placement = new Placement(
                    "",
                    "choosing a node takes more than " + STEPS_MAX
                            + " steps: use fewer terms of affinity, constraints and tolerations");
        }
        entry.placement = placement;
        if (placement.node().isEmpty()) {
            unfit.add(entry.key);
            hasUnfitThatNeedPods |= !demand.affinity().isEmpty()
                    || !demand.spec().path("topologySpreadConstraints").isEmpty();
        } else {
            loads.place(entry.key, demand, placement.node());
        }
        return entry.key;
    }

    /// Returns the latest decision for a pod that is not bound yet, or null if there is none.
    @Nullable
    Placement placement(ObjectKey key) {
        Entry entry = unbound.get(key);
        return entry == null ? null : entry.placement;
    }
}
