package io.althing.agent.node.pod;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.agent.node.api.NodeEvent;
import io.althing.agent.node.runtime.ContainerRuntime;
import io.althing.feature.kubernetes.object.ApiResource;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The settings and services that a node provides to its pods.
///
/// @param runsCommands whether pods may run; if false, they wait and change nothing on the machine
/// @param allocatable the node's amounts of `cpu` and `memory`
/// @param services supplies all Services of the cluster
/// @param networkPolicies supplies all NetworkPolicies of the cluster
/// @param ignoredProtections names from [MissingProtections#NAMES]
/// @param privilegedNamespaces the namespaces whose pods may access the node; see [HostAccess]
/// @param backOff the delay before the second restart of a container; it doubles with each further
///     restart
/// @param refreshInterval the time between two reads of the ConfigMaps and Secrets of a pod
public record PodHost(
        boolean runsCommands,
        InetAddress address,
        JsonNode allocatable,
        ContainerRuntime runtime,
        PortPool ports,
        ObjectSource objects,
        ClusterAccess cluster,
        Supplier<Collection<ObjectNode>> services,
        Supplier<Collection<ObjectNode>> networkPolicies,
        Set<String> ignoredProtections,
        Set<String> privilegedNamespaces,
        Consumer<NodeEvent> events,
        Draining draining,
        Duration backOff,
        Duration refreshInterval) {
    /// Reads ConfigMaps and Secrets.
    public interface ObjectSource {
        Optional<ObjectNode> find(ApiResource type, String namespace, String name) throws IOException;
    }

    /// Waits until Services no longer send clients to the given ports of a pod, or until the
    /// timeout passes.
    public interface Draining {
        void await(InetAddress address, Collection<Integer> ports, Duration timeout);
    }
}
