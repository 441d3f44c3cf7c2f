package io.althing.feature.kubernetes.controller.workload;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.PodFacts;
import io.althing.feature.kubernetes.object.Metadata;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Chooses the pods to delete when there are too many, starting with the pods whose loss costs
/// least.
public final class RemovalOrder {
    private static final String COST = "controller.kubernetes.io/pod-deletion-cost";

    /// The pods on further nodes count as if they were alone on their node.
    private static final int COUNTED_NODES_MAX = 10_000;

    private RemovalOrder() {}

    /// Returns the `count` pods to remove. Unavailable pods always come first; rolling updates rely
    /// on that.
    ///
    /// @param pods returns a new stream of the pods for each pass
    public static List<ObjectNode> first(
            int count, Supplier<Stream<ObjectNode>> pods, Predicate<ObjectNode> isAvailable) {
        Map<String, Long> podsPerNode = new HashMap<>();
        pods.get().map(PodFacts::node).forEach(node -> {
            if (podsPerNode.size() < COUNTED_NODES_MAX || podsPerNode.containsKey(node)) {
                podsPerNode.merge(node, 1L, Long::sum);
            }
        });
        Comparator<ObjectNode> order = Comparator.comparing(isAvailable::test)
                .thenComparing(pod -> !PodFacts.node(pod).isEmpty())
                .thenComparing(pod -> PodFacts.phase(pod).equals("Running"))
                .thenComparing(PodFacts::isReady)
                .thenComparingLong(pod ->
                        pod.path("metadata").path("annotations").path(COST).asLong())
                .thenComparingLong(pod -> -podsPerNode.getOrDefault(PodFacts.node(pod), 1L))
                .thenComparingLong(pod -> -PodFacts.readyMillis(pod))
                .thenComparingLong(pod -> -restarts(pod))
                .thenComparingLong(pod -> -Metadata.creationMillis(pod))
                .thenComparing(Metadata::name);
        var first = new TreeSet<>(order);
        pods.get().forEach(pod -> {
            first.add(pod);
            if (first.size() > count) {
                first.removeLast();
            }
        });
        return List.copyOf(first);
    }

    /// Returns the total number of restarts of a pod's containers.
    public static long restarts(JsonNode pod) {
        return PodFacts.containerStatuses(pod).stream()
                .mapToLong(each -> each.path("restartCount").asLong())
                .sum();
    }
}
