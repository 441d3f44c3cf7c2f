package io.althing.agent.node.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.ServiceEndpoint;
import io.althing.feature.kubernetes.object.ServiceRanges;
import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The route for one listening address of a Service: the backends that receive its connections, and
/// the clients that may connect.
record ServiceRoute(ObjectNode service, List<InetSocketAddress> backends, Predicate<InetSocketAddress> allowsClient) {
    /// An endpoint with its number for one port of the Service. The number is 0 if it has none.
    private record Backend(ServiceEndpoint endpoint, int port) {}

    /// Computes all routes of a node, keyed by the address that the node must listen on.
    ///
    /// @param balanced the Services of the type `LoadBalancer` that this node serves, by their ports
    static Map<InetSocketAddress, ServiceRoute> all(
            Collection<ObjectNode> services,
            Collection<ObjectNode> slices,
            Map<Integer, ObjectNode> balanced,
            String node,
            InetAddress nodeAddress) {
        Map<String, List<ObjectNode>> slicesByService = slices.stream()
                .collect(Collectors.groupingBy(
                        slice -> Metadata.namespace(slice) + "/" + ServiceEndpoint.serviceOf(slice)));
        Map<InetSocketAddress, ServiceRoute> routes = new HashMap<>();
        for (ObjectNode service : services) {
            JsonNode spec = service.path("spec");
            List<ServiceEndpoint> endpoints = ServiceEndpoint.of(slicesByService.getOrDefault(
                    Metadata.namespace(service) + "/" + Metadata.name(service), List.of()));
            for (JsonNode port : spec.path("ports")) {
                if (!port.path("protocol").asText("TCP").equals("TCP")) {
                    continue;
                }
                String portName = port.path("name").asText("");
                List<Backend> usable = endpoints.stream()
                        .map(each -> new Backend(each, each.ports().getOrDefault(portName, 0)))
                        .filter(each -> isSafe(each.endpoint.address(), each.port, nodeAddress))
                        .filter(each ->
                                !(each.endpoint.address().equals(nodeAddress) && balanced.containsKey(each.port)))
                        .toList();
                String address = spec.path("clusterIP").asText();
                if (ServiceRanges.hasAddress(address)) {
                    routes.put(
                            new InetSocketAddress(
                                    InetAddress.ofLiteral(address),
                                    port.path("port").asInt()),
                            of(service, usable, spec.path("internalTrafficPolicy"), node, _ -> true));
                }
                if (ServiceRanges.hasNodePort(port.path("nodePort").asInt())) {
                    routes.put(
                            new InetSocketAddress(
                                    nodeAddress, port.path("nodePort").asInt()),
                            of(service, usable, spec.path("externalTrafficPolicy"), node, sourceRanges(service)));
                }
                if (service.equals(balanced.get(port.path("port").asInt()))) {
                    routes.put(
                            new InetSocketAddress(nodeAddress, port.path("port").asInt()),
                            of(service, usable, spec.path("externalTrafficPolicy"), node, sourceRanges(service)));
                }
            }
        }
        return routes;
    }

    /// Returns whether the proxy may connect to an endpoint. Users can write EndpointSlices, so an
    /// endpoint must not expose this machine's loopback ports to the network, and must not lead
    /// back to the proxy.
    static boolean isSafe(InetAddress address, int port, InetAddress nodeAddress) {
        return port > 0
                && !ServiceNames.isAlias(address)
                && !address.isAnyLocalAddress()
                && !address.isLinkLocalAddress()
                && (nodeAddress.isLoopbackAddress() || !address.isLoopbackAddress())
                && !ServiceRanges.hasAddress(address.getHostAddress())
                && !(address.equals(nodeAddress) && ServiceRanges.hasNodePort(port));
    }

    /// Creates a route to the ready endpoints that the traffic policy allows. Terminating pods that
    /// still serve are used only if no endpoint is ready.
    private static ServiceRoute of(
            ObjectNode service,
            List<Backend> all,
            JsonNode policy,
            String node,
            Predicate<InetSocketAddress> allowsClient) {
        List<Backend> allowed = all.stream()
                .filter(each ->
                        !policy.asText().equals("Local") || each.endpoint.node().equals(node))
                .toList();
        boolean hasReady = allowed.stream().anyMatch(each -> each.endpoint.isReady());
        return new ServiceRoute(
                service,
                allowed.stream()
                        .filter(each -> hasReady ? each.endpoint.isReady() : each.endpoint.isServing())
                        .map(each -> new InetSocketAddress(each.endpoint.address(), each.port))
                        .distinct()
                        .toList(),
                allowsClient);
    }

    /// Returns the client filter for `loadBalancerSourceRanges`. Node ports apply it too, because
    /// they can take the place of a load balancer. An invalid range matches no client.
    private static Predicate<InetSocketAddress> sourceRanges(ObjectNode service) {
        List<String> ranges = ObjectJson.texts(service.at("/spec/loadBalancerSourceRanges"));
        String annotation = Metadata.annotation(service, "service.beta.kubernetes.io/load-balancer-source-ranges");
        if (ranges.isEmpty() && annotation.isBlank()) {
            return _ -> true;
        }
        List<IpSubnetFilterRule> rules = (ranges.isEmpty() ? Stream.of(annotation.split(",")) : ranges.stream())
                .flatMap(each -> subnet(each.strip()).stream())
                .toList();
        return client -> rules.stream().anyMatch(each -> each.matches(client));
    }

    private static Optional<IpSubnetFilterRule> subnet(String range) {
        String[] parts = range.split("/", -1);
        try {
            // Consider only IPv4 ranges, because a node has an IPv4 address and so gets only IPv4 clients.
            return parts.length == 2 && InetAddress.ofLiteral(parts[0]) instanceof Inet4Address address
                    ? Optional.of(new IpSubnetFilterRule(address, Integer.parseInt(parts[1]), IpFilterRuleType.ACCEPT))
                    : Optional.empty();
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// Returns the route for containers, which must not reach the machine's loopback ports by writing
    /// an EndpointSlice.
    ServiceRoute withoutLoopback() {
        return new ServiceRoute(
                service,
                backends.stream()
                        .filter(each -> !each.getAddress().isLoopbackAddress())
                        .toList(),
                allowsClient);
    }

    boolean hasSessionAffinity() {
        return service.at("/spec/sessionAffinity").asText().equals("ClientIP");
    }
}
