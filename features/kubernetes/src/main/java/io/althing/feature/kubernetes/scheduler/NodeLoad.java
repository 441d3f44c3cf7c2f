package io.althing.feature.kubernetes.scheduler;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.althing.feature.kubernetes.object.ObjectKey;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A node, and the pods that are bound to it or about to be.
final class NodeLoad {
    final String name;
    final Map<ObjectKey, PodDemand> pods = new TreeMap<>();

    /// The Node object. It is a missing node if pods are bound to this name but no such Node
    /// exists.
    JsonNode node = MissingNode.getInstance();

    private final Map<String, Long> requested = new TreeMap<>();
    private final Map<String, Long> allocatable = new TreeMap<>();

    NodeLoad(String name) {
        this.name = name;
    }

    void setNode(JsonNode current) {
        node = current;
        allocatable.clear();
        current.at("/status/allocatable")
                .properties()
                .forEach(each -> allocatable.put(each.getKey(), PodDemand.amount(each.getKey(), each.getValue())));
    }

    void add(ObjectKey key, PodDemand pod) {
        pods.put(key, pod);
        pod.requests().forEach((resource, amount) -> requested.merge(resource, amount, Long::sum));
    }

    void remove(ObjectKey key) {
        PodDemand pod = pods.remove(key);
        if (pod != null) {
            pod.requests()
                    .forEach((resource, amount) ->
                            requested.merge(resource, -amount, (a, b) -> a + b == 0 ? null : a + b));
        }
    }

    long requested(String resource) {
        return requested.getOrDefault(resource, 0L);
    }

    long allocatable(String resource) {
        return allocatable.getOrDefault(resource, 0L);
    }

    /// Returns the value of a label of the node, or null if the node lacks the label.
    @Nullable
    String label(String key) {
        return node.path("metadata").path("labels").path(key).textValue();
    }
}
