package io.althing.agent.node.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.agent.node.api.NodeEvent;
import io.althing.agent.node.api.Wakeups;
import io.althing.agent.node.runtime.PodNetwork;
import io.althing.feature.kubernetes.object.Metadata;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Listens on the cluster address and the node ports of each Service, as kube-proxy does, and on
/// the ports of load balancers.
public final class ServiceProxy implements AutoCloseable {
    /// The extra wait during a drain, so that the proxies of the other nodes can also learn that an
    /// endpoint was removed.
    private static final Duration PROPAGATION_DELAY = Duration.ofMillis(500);

    private static final int PRIVILEGED_PORTS = 1024;

    /// @param network null for the network of the machine
    private record Place(
            InetSocketAddress address, @Nullable PodNetwork network) {}

    private final @Nullable PodNetwork pods;
    private final String node;
    private final InetAddress nodeAddress;
    private final Consumer<NodeEvent> events;
    private final Wakeups wakeups = new Wakeups();
    private final ProxiedConnections connections;
    private final Map<Place, ServiceListener> listeners = new ConcurrentHashMap<>();

    private volatile @Nullable ServiceNames names;
    private volatile Set<String> balanced = Set.of();
    private volatile Set<Integer> hostPorts = Set.of();

    public ServiceProxy(String node, InetAddress nodeAddress, Consumer<NodeEvent> events, @Nullable PodNetwork pods) {
        this.pods = pods;
        this.connections = new ProxiedConnections(wakeups, pods);
        this.node = node;
        this.nodeAddress = nodeAddress;
        this.events = events;
    }

    /// Opens and closes listeners and updates their backends, so that they match the given Services
    /// and EndpointSlices. Only one thread may call it.
    ///
    /// @return whether all ports are open; if not, call it again later
    public boolean update(Collection<ObjectNode> services, Collection<ObjectNode> allSlices, LoadBalancers balancers) {
        List<ObjectNode> slices = allSlices.stream().map(this::reachablePart).toList();
        Map<Integer, ObjectNode> chosen = balancers.choose(
                services,
                (service, why) -> events.accept(NodeEvent.warning(
                        service,
                        "",
                        "NoLoadBalancer",
                        "node " + node + " is no load balancer for this Service: " + why)));
        Map<InetSocketAddress, ServiceRoute> routes = ServiceRoute.all(services, slices, chosen, node, nodeAddress);
        var current = new ServiceNames(
                services, slices, node, nodeAddress, each -> pods != null && pods.contains(each), names);
        routes.putAll(current.routes);
        current.incomplete.forEach(service -> events.accept(NodeEvent.warning(
                service,
                "",
                "TooManyNames",
                "some pods of this Service do not resolve on the node " + node
                        + ", because headless Services have too many pods")));
        Map<Place, ServiceRoute> places = new HashMap<>();
        routes.forEach((address, route) -> {
            if (address.getAddress().equals(nodeAddress) || !hostPorts.contains(address.getPort())) {
                places.put(new Place(address, null), route);
            } else if (!route.backends().isEmpty()
                    && !route.backends().contains(new InetSocketAddress(nodeAddress, address.getPort()))) {
                events.accept(NodeEvent.warning(
                        route.service(),
                        "",
                        "FailedToListen",
                        "on the node " + node + ", only containers reach the port " + address.getPort()
                                + " of this Service, because a pod with hostNetwork uses that port"));
            }
            if (pods != null && !address.getAddress().equals(nodeAddress)) {
                places.put(new Place(address, pods), route.withoutLoopback());
            }
        });
        listeners.forEach((place, listener) -> {
            if (!places.containsKey(place)) {
                listeners.remove(place);
                listener.close();
            }
        });
        places.forEach(this::listen);
        Set<String> served = new HashSet<>();
        chosen.values().forEach(service -> served.add(Metadata.uid(service)));
        chosen.forEach((port, service) -> {
            if (!listeners.containsKey(new Place(new InetSocketAddress(nodeAddress, port), null))) {
                served.remove(Metadata.uid(service));
            }
        });
        balanced = served;
        names = current;
        wakeups.signal();
        return listeners.size() == places.size();
    }

    /// Leaves the ports of containers with `hostNetwork` to them, from the next [#update] on. Such a
    /// program usually listens at all addresses, which fails while a Service has the port at one of them.
    ///
    /// @return whether the ports have changed
    public boolean yieldPortsTo(Collection<ObjectNode> ownPods) {
        Set<Integer> before = hostPorts;
        hostPorts = ownPods.stream()
                .filter(pod -> pod.at("/spec/hostNetwork").asBoolean())
                .flatMap(pod -> pod.path("spec").findValues("containerPort").stream())
                .map(JsonNode::asInt)
                .collect(Collectors.toSet());
        return !hostPorts.equals(before);
    }

    /// Removes the containers of other nodes. On this node, their addresses belong to other pods.
    private ObjectNode reachablePart(ObjectNode slice) {
        if (!(pods instanceof PodNetwork network) || !slice.path("endpoints").isArray()) {
            return slice;
        }
        ObjectNode part = slice.deepCopy();
        part.withArrayProperty("endpoints")
                .removeIf(each -> network.contains(each.at("/addresses/0").asText())
                        && !each.path("nodeName").asText(node).equals(node));
        return part;
    }

    /// Returns the names as of the last [#update].
    public List<ServiceNames.Entry> names() {
        return names instanceof ServiceNames current ? current.entries() : List.of();
    }

    /// Returns the ports of the names, as of the last [#update].
    public List<ServiceNames.Port> ports() {
        return names instanceof ServiceNames current ? current.ports() : List.of();
    }

    /// Returns the `uid` of each Service of the type `LoadBalancer` whose ports are all open.
    public Set<String> balancedServices() {
        return balanced;
    }

    private void listen(Place place, ServiceRoute route) {
        InetSocketAddress address = place.address;
        ServiceListener listener = listeners.get(place);
        if (listener != null) {
            listener.update(route);
            return;
        }
        try {
            listener = new ServiceListener(
                    place.network == null ? new ServerSocket() : place.network.newServerSocket(),
                    address,
                    route,
                    connections);
            listeners.put(place, listener);
            listener.start();
        } catch (IOException e) {
            events.accept(NodeEvent.warning(
                    route.service(),
                    "",
                    "FailedToListen",
                    "node " + node + " cannot listen on " + address.getAddress().getHostAddress() + ":"
                            + address.getPort() + ": "
                            + e.getMessage()
                            + (address.getPort() < PRIVILEGED_PORTS
                                            && !String.valueOf(e.getMessage()).contains("in use")
                                    ? ". Use a port from 1024 on, or give the agent the right to bind lower ones"
                                    : ". It tries again; the other addresses of the Service are not affected")));
        }
    }

    /// Waits until no Service sends clients to the given ports of a pod and the connections to
    /// these ports have ended, or until the timeout passes.
    public void drain(InetAddress pod, Collection<Integer> ports, Duration timeout) {
        long startNanos = System.nanoTime();
        Predicate<InetSocketAddress> isDrained =
                each -> each.getAddress().equals(pod) && ports.contains(each.getPort());
        if (!ports.isEmpty() && !listeners.isEmpty()) {
            // Make the proxy avoid these ports now. The EndpointSlices would do that too, but they are not updated
            // while the cluster has no leader.
            ports.forEach(port -> connections.avoid(new InetSocketAddress(pod, port), timeout));
            wakeups.await(
                    () -> listeners.values().stream()
                            .flatMap(each -> each.route().backends().stream())
                            .noneMatch(isDrained),
                    timeout);
            Duration left = timeout.minusNanos(System.nanoTime() - startNanos);
            wakeups.await(() -> false, left.compareTo(PROPAGATION_DELAY) < 0 ? left : PROPAGATION_DELAY);
            wakeups.await(
                    () -> connections.backendsInUse().noneMatch(isDrained),
                    timeout.minusNanos(System.nanoTime() - startNanos));
        }
    }

    @Override
    public void close() {
        listeners.values().forEach(ServiceListener::close);
        listeners.clear();
        connections.closeAll();
    }
}
