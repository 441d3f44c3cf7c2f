package io.althing.feature.kubernetes.scheduler;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.Owners;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.PodResources;
import io.althing.feature.kubernetes.state.ObjectLinks;
import io.althing.platform.program.Steps;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A node, and sums over the pods that occupy it or are about to. The sums are computed from the
/// store when they are needed, and are discarded when one of these pods changes.
final class NodeLoad {
    /// The pods of further controllers on one node are not counted for the default spreading.
    private static final int CONTROLLERS_MAX = 128;

    /// The cost of reading one pod, in steps of the scheduler.
    private static final int READ_STEPS = 20;

    final String name;

    JsonNode node = MissingNode.getInstance();

    private final NodeLoads loads;
    private final Map<String, Long> allocatable = new TreeMap<>();
    private @Nullable Sums sums;

    private static final class Sums {
        final Map<String, Long> requested = new TreeMap<>();
        final Map<String, Integer> byController = new HashMap<>();
        int pods;
        boolean hasPorts;
    }

    NodeLoad(String name, NodeLoads loads) {
        this.name = name;
        this.loads = loads;
    }

    void setNode(JsonNode current) {
        if (!node.at("/status/allocatable").equals(current.at("/status/allocatable"))) {
            discardSums();
        }
        node = current;
        allocatable.clear();
        current.at("/status/allocatable")
                .properties()
                .forEach(each -> allocatable.put(each.getKey(), PodResources.amount(each.getKey(), each.getValue())));
    }

    void discardSums() {
        sums = null;
    }

    /// Computes the sums now, unless they are known.
    void computeSums() {
        var _ = sums();
    }

    private Sums sums() {
        if (sums == null) {
            var computed = new Sums();
            loads.podsOn(name, _ -> true).forEach(pod -> add(computed, PodDemand.of(pod)));
            sums = computed;
        }
        return sums;
    }

    /// Counts a pod for which this node has just been chosen.
    void add(PodDemand pod) {
        if (sums != null) {
            add(sums, pod);
        }
    }

    private void add(Sums to, PodDemand pod) {
        to.pods++;
        to.hasPorts |= !pod.ports().isEmpty();
        pod.requests().forEach((resource, amount) -> {
            // Leave out the resources that no pod can get here, so that clients cannot make the map grow.
            if (allocatable.containsKey(resource)) {
                to.requested.merge(resource, amount, (a, b) -> Math.min(a + b, Long.MAX_VALUE / 2));
            }
        });
        String controller = Owners.controllerOf(pod.pod()).path("uid").asText();
        if (!Metadata.isDeleting(pod.pod())
                && (to.byController.size() < CONTROLLERS_MAX || to.byController.containsKey(controller))) {
            to.byController.merge(ObjectLinks.shorten(controller), 1, Integer::sum);
        }
    }

    /// Reads the pods of this node that are in some namespaces.
    Stream<ObjectNode> pods(Predicate<String> namespaces, Steps steps) {
        return loads.podsOn(name, key -> {
            boolean isRead = namespaces.test(key.namespace());
            steps.charge(isRead ? READ_STEPS : 1);
            return isRead;
        });
    }

    int podCount() {
        return sums().pods;
    }

    /// Returns the number of pods that an owner controls and that are not being deleted.
    int podCountOf(String controllerUid) {
        return sums().byController.getOrDefault(controllerUid, 0);
    }

    boolean hasHostPorts() {
        return sums().hasPorts;
    }

    long requested(String resource) {
        return sums().requested.getOrDefault(resource, 0L);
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
