package io.althing.feature.kubernetes.controller.workload;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.PodFacts;
import io.althing.feature.kubernetes.object.Metadata;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Chooses the pods to delete when there are too many, starting with the pods whose loss costs
/// least.
public final class RemovalOrder {
    private static final String COST = "controller.kubernetes.io/pod-deletion-cost";

    private RemovalOrder() {}

    /// Returns the `count` pods to remove. Unavailable pods always come first; rolling updates rely
    /// on that.
    public static List<ObjectNode> first(int count, List<ObjectNode> pods, Predicate<ObjectNode> isAvailable) {
        Map<String, Long> podsPerNode =
                pods.stream().collect(Collectors.groupingBy(PodFacts::node, Collectors.counting()));
        return pods.stream()
                .sorted(Comparator.comparing(isAvailable::test)
                        .thenComparing(pod -> !PodFacts.node(pod).isEmpty())
                        .thenComparing(pod -> PodFacts.phase(pod).equals("Running"))
                        .thenComparing(PodFacts::isReady)
                        .thenComparingLong(pod -> pod.path("metadata")
                                .path("annotations")
                                .path(COST)
                                .asLong())
                        .thenComparingLong(pod -> -podsPerNode.getOrDefault(PodFacts.node(pod), 0L))
                        .thenComparingLong(pod -> -PodFacts.readyMillis(pod))
                        .thenComparingLong(pod -> -restarts(pod))
                        .thenComparingLong(pod -> -Metadata.creationMillis(pod)))
                .limit(count)
                .toList();
    }

    /// Returns the total number of restarts of a pod's containers.
    public static long restarts(JsonNode pod) {
        return PodFacts.containerStatuses(pod).stream()
                .mapToLong(each -> each.path("restartCount").asLong())
                .sum();
    }
}
