package io.althing.feature.kubernetes.scheduler;

import static io.althing.feature.kubernetes.object.ApiResource.PODS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.ObjectLookup;
import io.althing.feature.kubernetes.controller.PodFacts;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.object.ObjectTags;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The scheduler's view of all nodes. The pods on a node are those that the store shows there, and
/// the *assumed* pods: those for which the node has been chosen, but whose binding is not
/// confirmed.
final class NodeLoads {
    private static final int WARMED_PER_TURN = 8;

    private final ObjectLookup objects;
    private final Map<String, NodeLoad> byName = new TreeMap<>();
    private final Map<ObjectKey, String> assumed = new HashMap<>();
    private final Map<String, Set<ObjectKey>> assumedByNode = new HashMap<>();

    /// The assumed pods that have terms of pod affinity or anti-affinity.
    private final Set<ObjectKey> assumedWithTerms = new TreeSet<>();

    /// The nodes whose sums have not been computed since [#reload].
    private final Deque<NodeLoad> cold = new ArrayDeque<>();

    NodeLoads(ObjectLookup objects) {
        this.objects = objects;
    }

    /// Reads all nodes again, and discards their sums.
    void reload() {
        byName.clear();
        objects.load(objects.keys(ApiResource.NODES, null)).forEach(node -> setNode(Metadata.name(node), node));
        cold.clear();
        cold.addAll(byName.values());
    }

    /// Computes the sums of a few nodes, so that the first decision of a leader does not read all
    /// pods in one turn. Returns whether all nodes are done.
    boolean warmUp() {
        for (int i = 0; i < WARMED_PER_TURN && !cold.isEmpty(); i++) {
            cold.removeFirst().computeSums();
        }
        return cold.isEmpty();
    }

    /// Adds, updates or removes a node.
    ///
    /// @param node the Node object; null if it was deleted
    void setNode(String name, @Nullable JsonNode node) {
        if (node == null) {
            byName.remove(name);
        } else {
            byName.computeIfAbsent(name, _ -> new NodeLoad(name, this)).setNode(node);
        }
    }

    /// Notes that the pods on a node have changed.
    void podsChanged(String node) {
        if (byName.get(node) instanceof NodeLoad load) {
            load.discardSums();
        }
    }

    void assume(ObjectKey key, PodDemand pod, String node) {
        assumed.put(key, node);
        assumedByNode.computeIfAbsent(node, _ -> new TreeSet<>()).add(key);
        if (pod.hasTerms()) {
            assumedWithTerms.add(key);
        }
        Objects.requireNonNull(byName.get(node)).add(pod);
    }

    /// Ends the assumption about a pod. Returns whether that frees space on a node.
    ///
    /// @param actualNode the node that the pod occupies now; empty for none
    boolean release(ObjectKey key, String actualNode) {
        String node = assumed.remove(key);
        if (node == null) {
            return false;
        }
        assumedWithTerms.remove(key);
        assumedByNode.computeIfPresent(node, (_, keys) -> keys.remove(key) && keys.isEmpty() ? null : keys);
        if (node.equals(actualNode)) {
            return false;
        }
        podsChanged(node);
        podsChanged(actualNode);
        return true;
    }

    /// Returns the nodes, ordered by name.
    List<NodeLoad> nodes() {
        return List.copyOf(byName.values());
    }

    /// Reads the pods that occupy a node or are assumed there, each of them once.
    Stream<ObjectNode> podsOn(String node, Predicate<ObjectKey> isWanted) {
        Set<ObjectKey> expected = assumedByNode.getOrDefault(node, Set.of());
        Stream<ObjectKey> bound =
                objects.tagged(PODS, null, ObjectTags.occupies(node)).filter(key -> !expected.contains(key));
        return objects.load(Stream.concat(bound, expected.stream()).filter(isWanted));
    }

    /// Visits the placed pods whose terms of affinity may select pods in a namespace. Few pods have
    /// such terms, so most decisions read no other pod.
    void forEachWithTerms(String namespace, BiConsumer<NodeLoad, PodDemand> action) {
        Stream<ObjectKey> bound = Stream.concat(
                        objects.tagged(PODS, namespace, ObjectTags.LOCAL_TERMS),
                        objects.tagged(PODS, null, ObjectTags.WIDE_TERMS))
                .filter(key -> !assumedWithTerms.contains(key));
        Stream.concat(bound, assumedWithTerms.stream()).forEach(key -> {
            if (objects.get(key) instanceof ObjectNode pod
                    && byName.get(assumed.getOrDefault(key, PodFacts.node(pod))) instanceof NodeLoad load) {
                action.accept(load, PodDemand.of(pod));
            }
        });
    }
}
