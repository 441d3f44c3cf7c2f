package io.althing.feature.kubernetes.scheduler;

import static io.althing.feature.kubernetes.object.ApiResource.PODS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.FairSweep;
import io.althing.feature.kubernetes.controller.ObjectLookup;
import io.althing.feature.kubernetes.controller.PodFacts;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.object.ObjectTags;
import io.althing.platform.program.ProgramException;
import io.althing.platform.program.Steps;
import io.althing.store.data.Limit;
import io.althing.store.share.FairShares;
import io.althing.store.share.FairSlots;
import io.althing.store.share.RoundRobinQueue;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Chooses nodes for the pending pods one at a time, ordered by priority and then by age. A pod
/// counts against its node as soon as it is chosen, so the next decision need not wait for the
/// binding. Teams take turns, so that order holds only among the pods of one team.
///
/// The queue is bounded, and holds no pod objects. The pods that do not fit into it are found again
/// by a *sweep* over the store's index of unbound pods. A change only says which pod to look at:
/// the queue always follows the pod's latest version in the store.
final class SchedulingQueue {
    @Limit(of = "steps of the scheduler for one pod", per = Limit.Per.REQUEST, beyond = "the pod stays pending")
    private static final long STEPS_MAX = 2_000_000;

    private static final Comparator<Entry> ORDER = Comparator.comparingLong((Entry each) -> -each.priority)
            .thenComparingLong(each -> each.creationMillis)
            .thenComparing(each -> each.key);

    private final ObjectLookup objects;
    private final Function<String, JsonNode> namespaces;
    private final UnaryOperator<String> ownerOfNamespace;
    private final FairSlots slots;
    private final NodeLoads loads;
    private final Map<ObjectKey, Entry> unbound = new TreeMap<>();
    private final RoundRobinQueue<Entry> waiting = new RoundRobinQueue<>(() -> new TreeSet<>(ORDER));

    /// The pods that fit on no node. They are retried after a change that may let them fit.
    private final Set<Entry> unfit = new TreeSet<>(ORDER);

    /// The unfit pods whose reason has been reported. They make space for other pods if the queue
    /// is full.
    private final NavigableSet<Entry> explained = new TreeSet<>(ORDER);

    private final FairSweep sweep;
    private Predicate<String> isPaused = _ -> false;
    private boolean hasDroppedUnfit;
    private boolean canRetryHelp;
    private boolean hasUnfitThatNeedPods;

    private static final class Entry {
        final ObjectKey key;
        final String owner;
        final String uid;
        final long priority;
        final long creationMillis;

        @Nullable
        Placement placement;

        Entry(ObjectKey key, String owner, ObjectNode pod) {
            this.owner = owner;
            this.key = key;
            uid = Metadata.uid(pod);
            priority = pod.at("/spec/priority").asLong();
            creationMillis = Metadata.creationMillis(pod);
        }
    }

    /// @param namespaces returns the Namespace object for a name, or a missing node for an unknown
    ///     name
    SchedulingQueue(
            ObjectLookup objects,
            Function<String, JsonNode> namespaces,
            UnaryOperator<String> ownerOfNamespace,
            int entriesMax) {
        this.objects = objects;
        this.namespaces = namespaces;
        this.ownerOfNamespace = ownerOfNamespace;
        this.slots = new FairSlots(entriesMax);
        this.loads = new NodeLoads(objects);
        this.sweep = new FairSweep(
                () -> objects.taggedWithPrefix(PODS, ObjectTags.UNBOUND),
                ownerOfNamespace,
                owner -> !slots.isFullFor(owner, explained.size()));
    }

    /// Reads the nodes and the queued pods again, because changes may have been missed.
    void reload() {
        loads.reload();
        List.copyOf(unbound.keySet()).forEach(this::refresh);
        retryLater();
    }

    void nodeChanged(String name, @Nullable JsonNode old, @Nullable JsonNode node) {
        loads.setNode(name, node);
        if (differ(old, node, "/spec", "/metadata/labels", "/status/allocatable")) {
            retryLater();
        }
    }

    void podChanged(ObjectKey key, @Nullable ObjectNode old, @Nullable ObjectNode pod) {
        String before = occupied(old);
        String after = occupied(pod);
        boolean hasChanged = differ(old, pod, "/spec", "/metadata/labels", "/metadata/deletionTimestamp");
        if (!before.isEmpty() && (hasChanged || after.isEmpty())) {
            loads.podsChanged(before);
            retryLater();
        } else if (!before.isEmpty() && differ(old, pod, "/metadata/ownerReferences")) {
            loads.podsChanged(before);
        }
        if (!after.isEmpty() && !after.equals(before)) {
            // The sums already contain a pod that arrives on the node that was chosen for it.
            if (!(placement(key) instanceof Placement expected
                    && expected.node().equals(after))) {
                loads.podsChanged(after);
            }
            if (hasUnfitThatNeedPods) {
                retryLater();
            }
        }
        if (hasChanged && unbound.get(key) instanceof Entry entry && unfit.contains(entry)) {
            leaveQueue(key);
        }
        if (unbound.containsKey(key) || (pod != null && isPending(pod))) {
            refresh(key);
        }
    }

    /// Returns the node whose resources a pod takes, or the empty string if there is none.
    private static String occupied(@Nullable JsonNode pod) {
        return pod == null || PodFacts.hasEnded(pod) ? "" : PodFacts.node(pod);
    }

    /// Adds a pod to the queue or removes it, according to its latest version, and returns that
    /// version. A chosen node is kept through any change of the pod, because its binding may still
    /// succeed.
    @Nullable
    ObjectNode refresh(ObjectKey key) {
        ObjectNode pod = objects.get(key);
        if (unbound.get(key) instanceof Entry entry) {
            boolean isSame = pod != null && entry.uid.equals(Metadata.uid(pod));
            if (pod != null && isSame && isPending(pod)) {
                return pod;
            }
            leaveQueue(key);
            if (loads.release(key, isSame ? occupied(pod) : "")) {
                retryLater();
            }
        }
        if (pod != null && isPending(pod)) {
            admit(new Entry(key, ownerOfNamespace.apply(key.namespace()), pod));
        }
        return pod;
    }

    private void admit(Entry entry) {
        if (slots.isFullFor(entry.owner, explained.size())) {
            sweep.request(entry.owner);
            return;
        }
        while (!slots.tryAcquire(entry.owner)) {
            leaveQueue(explained.last().key);
            hasDroppedUnfit = true;
        }
        unbound.put(entry.key, entry);
        waiting.add(entry.owner, entry);
    }

    /// Starts a sweep as soon as the current one, if there is one, has ended.
    void sweepAgain() {
        sweep.request(FairShares.NO_OWNER);
    }

    /// Does a bounded part of the work that must precede decisions. Returns whether decisions may
    /// follow.
    boolean prepare() {
        try {
            sweep.advance(this::refresh);
        } catch (RuntimeException e) {
            sweepAgain();
            throw e;
        }
        return hasWaiting() && loads.warmUp();
    }

    /// Returns whether [#prepare] or [#decideNext] has something to do.
    boolean hasWork() {
        return hasWaiting() || sweep.canAdvance();
    }

    private static boolean isPending(JsonNode pod) {
        return PodFacts.isActive(pod)
                && PodFacts.node(pod).isEmpty()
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
        if (loads.release(key, "")) {
            retryLater();
        }
    }

    private void leaveQueue(ObjectKey key) {
        Entry entry = unbound.remove(key);
        if (entry != null) {
            slots.release(entry.owner);
            waiting.remove(entry.owner, entry);
            unfit.remove(entry);
            explained.remove(entry);
        }
    }

    /// Records that the cluster has changed, so that the pods which fit on no node are worth trying
    /// again.
    void retryLater() {
        canRetryHelp |= !unfit.isEmpty() || hasDroppedUnfit;
    }

    boolean canRetryHelp() {
        return canRetryHelp;
    }

    void retry() {
        unfit.forEach(entry -> waiting.add(entry.owner, entry));
        unfit.clear();
        explained.clear();
        if (hasDroppedUnfit) {
            sweepAgain();
        }
        hasDroppedUnfit = false;
        canRetryHelp = false;
        hasUnfitThatNeedPods = false;
    }

    /// Makes no decisions for an owner while that owner is paused.
    void pauseWhile(Predicate<String> isOwnerPaused) {
        isPaused = isOwnerPaused;
    }

    boolean hasOnlyPaused() {
        return waiting.size() > 0 && !hasWaiting();
    }

    boolean hasWaiting() {
        return waiting.next(isPaused) != null;
    }

    /// Makes the decision for the first waiting pod, and returns the pod's key. Returns null if
    /// that pod has meanwhile left the queue.
    @Nullable
    ObjectKey decideNext() {
        Entry entry = Objects.requireNonNull(waiting.next(isPaused));
        ObjectNode pod = refresh(entry.key);
        if (pod == null || !entry.equals(unbound.get(entry.key))) {
            return null;
        }
        PodDemand demand = PodDemand.of(pod);
        String owner = ownerOfNamespace.apply(entry.key.namespace());
        Predicate<String> hasSameOwner =
                namespace -> ownerOfNamespace.apply(namespace).equals(owner);
        Placement placement;
        try {
            placement = Placement.choose(
                    demand, loads, objects, namespaces, hasSameOwner, new Steps("scheduling", STEPS_MAX));
        } catch (ProgramException e) {
            placement = new Placement(
                    "",
                    "choosing a node takes more than " + STEPS_MAX
                            + " steps: use fewer terms of affinity, constraints and tolerations");
        }
        waiting.remove(entry.owner, entry);
        entry.placement = placement;
        if (placement.node().isEmpty()) {
            unfit.add(entry);
            hasUnfitThatNeedPods |= !demand.affinity().isEmpty()
                    || !demand.spec().path("topologySpreadConstraints").isEmpty();
        } else {
            loads.assume(entry.key, demand, placement.node());
        }
        return entry.key;
    }

    /// Notes that the reason why a pod fits on no node has been reported.
    void markExplained(ObjectKey key) {
        if (unbound.get(key) instanceof Entry entry && unfit.contains(entry)) {
            explained.add(entry);
        }
    }

    /// Returns the pods whose decision may still have to be written.
    List<ObjectKey> decided() {
        return unbound.values().stream()
                .filter(entry -> entry.placement != null && !explained.contains(entry))
                .map(entry -> entry.key)
                .toList();
    }

    /// Returns the latest decision for a pod that is not bound yet, or null if there is none.
    @Nullable
    Placement placement(ObjectKey key) {
        Entry entry = unbound.get(key);
        return entry == null ? null : entry.placement;
    }
}
