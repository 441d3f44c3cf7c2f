package io.althing.feature.kubernetes.object;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// How a node reports the Services of the type `LoadBalancer` that it serves. A node cannot write
/// Services, so it lists them in an annotation of its Node, and a controller writes their status.
public final class NodeBalancers {
    private static final String ANNOTATION = "althing.io/load-balancers";

    private NodeBalancers() {}

    /// Returns whether a Service asks for a load balancer, and leaves the choice of it to the cluster.
    public static boolean isWanted(JsonNode service) {
        return service.at("/spec/type").asText().equals("LoadBalancer")
                && !service.path("spec").hasNonNull("loadBalancerClass");
    }

    /// Returns the `uid` of each Service that a node serves.
    public static Set<String> of(JsonNode node) {
        String text = Metadata.annotation(node, ANNOTATION);
        return text.isEmpty() ? Set.of() : new TreeSet<>(List.of(text.split(",")));
    }

    /// Lists Services in a Node. The Node is modified in place and returned.
    public static ObjectNode set(ObjectNode node, Set<String> uids) {
        Metadata.of(node).withObjectProperty("annotations").put(ANNOTATION, String.join(",", new TreeSet<>(uids)));
        return node;
    }
}
