package io.althing.feature.kubernetes.scheduler;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.althing.feature.kubernetes.object.ObjectKey;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The scheduler's view of all nodes, and of the pods that are placed on each.
final class NodeLoads {
    private final Map<String, NodeLoad> byName = new TreeMap<>();
    private final Map<ObjectKey, NodeLoad> byPod = new TreeMap<>();

    /// The placed pods that have pod affinity or anti-affinity terms. Few pods have any, so most
    /// decisions need not look at other pods.
    private final Set<ObjectKey> withTerms = new TreeSet<>();

    /// Adds, updates or removes a node.
    ///
    /// @param node the Node object; null if it was deleted
    void setNode(String name, @Nullable JsonNode node) {
        NodeLoad load = byName.computeIfAbsent(name, NodeLoad::new);
        load.setNode(node == null ? MissingNode.getInstance() : node);
        dropIfUnused(load);
    }

    void place(ObjectKey key, PodDemand pod, String node) {
        remove(key);
        NodeLoad load = byName.computeIfAbsent(node, NodeLoad::new);
        load.add(key, pod);
        byPod.put(key, load);
        if (!pod.antiAffinity().isEmpty()
                || !pod.affinity().isEmpty()
                || !pod.preferred().isEmpty()) {
            withTerms.add(key);
        }
    }

    /// Removes a pod from its node. Returns whether the pod was placed on a node.
    boolean remove(ObjectKey key) {
        NodeLoad load = byPod.remove(key);
        if (load != null) {
            withTerms.remove(key);
            load.remove(key);
            dropIfUnused(load);
        }
        return load != null;
    }

    /// Returns the nodes that exist, ordered by name.
    List<NodeLoad> nodes() {
        return byName.values().stream().filter(each -> each.node.isObject()).toList();
    }

    void forEachWithTerms(BiConsumer<NodeLoad, PodDemand> action) {
        for (ObjectKey key : withTerms) {
            NodeLoad load = Objects.requireNonNull(byPod.get(key));
            action.accept(load, Objects.requireNonNull(load.pods.get(key)));
        }
    }

    private void dropIfUnused(NodeLoad load) {
        if (load.pods.isEmpty() && !load.node.isObject()) {
            byName.remove(load.name);
        }
    }
}
