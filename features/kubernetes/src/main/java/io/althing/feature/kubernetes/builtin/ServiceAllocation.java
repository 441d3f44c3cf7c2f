package io.althing.feature.kubernetes.builtin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.feature.kubernetes.object.ServiceRanges;
import io.althing.feature.kubernetes.resource.Resource.Claim;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// Allocates a cluster IP and node ports for a Service that does not specify them.
final class ServiceAllocation {
    private static final int NODE_PORTS = ServiceRanges.LAST_NODE_PORT - ServiceRanges.FIRST_NODE_PORT + 1;

    /// The number of ports at the start of the range that are never allocated automatically. As in
    /// Kubernetes, they are left to users who choose their own port.
    private static final int CHOSEN_PORTS = 86;

    /// Ports that are never allocated automatically, because the third member of `althing up`
    /// listens on them.
    private static final Set<Integer> MEMBER_PORTS = Set.of(32_379, 32_380);

    private ServiceAllocation() {}

    static void allocate(ObjectNode service, Predicate<String> isTaken, RandomGenerator random) {
        ObjectNode spec = service.withObjectProperty("spec");
        String type = spec.path("type").asText();
        if (!type.equals("ExternalName") && spec.path("clusterIP").asText().isEmpty()) {
            String address = ServiceRanges.address(find(
                    "serviceIP",
                    ServiceRanges.ADDRESS_COUNT,
                    random,
                    index -> (index + 1 & 0xff) > 1 && !isTaken.test("ip/" + ServiceRanges.address(index))));
            spec.put("clusterIP", address).putArray("clusterIPs").add(address);
        }
        if (type.equals("NodePort")
                || type.equals("LoadBalancer")
                        && spec.path("allocateLoadBalancerNodePorts").asBoolean(true)) {
            Set<Integer> own = new HashSet<>(MEMBER_PORTS);
            spec.path("ports").forEach(port -> own.add(port.path("nodePort").asInt()));
            int first = ServiceRanges.FIRST_NODE_PORT + CHOSEN_PORTS;
            for (JsonNode each : spec.path("ports")) {
                if (each instanceof ObjectNode port && port.path("nodePort").asInt() == 0) {
                    int number = first
                            + find(
                                    "nodePort",
                                    NODE_PORTS - CHOSEN_PORTS,
                                    random,
                                    index -> !own.contains(first + index) && !isTaken.test("port/" + (first + index)));
                    own.add(number);
                    port.put("nodePort", number);
                }
            }
        }
    }

    private static int find(String what, int count, RandomGenerator random, IntPredicate isFree) {
        int start = random.nextInt(count);
        for (int i = 0; i < Math.min(count, NODE_PORTS); i++) {
            if (isFree.test((start + i) % count)) {
                return (start + i) % count;
            }
        }
        throw ApiStatusException.internal("failed to allocate a " + what + ": range is full");
    }

    static List<Claim> claims(JsonNode service) {
        List<Claim> claims = new ArrayList<>();
        String address = service.at("/spec/clusterIP").asText();
        if (ServiceRanges.hasAddress(address)) {
            claims.add(new Claim("ip/" + address, addressError(service, "provided IP is already allocated")));
        }
        Set<Integer> seen = new HashSet<>(Set.of(0));
        JsonNode ports = service.at("/spec/ports");
        for (int i = 0; i < ports.size(); i++) {
            int port = ports.path(i).path("nodePort").asInt();
            if (seen.add(port)) {
                claims.add(new Claim("port/" + port, portError(i, port, "provided port is already allocated")));
            }
        }
        return claims;
    }

    /// Returns an error for the cluster IP and for each node port that is outside of its range.
    static List<FieldError> errors(JsonNode service) {
        List<FieldError> errors = new ArrayList<>();
        String address = service.at("/spec/clusterIP").asText();
        if (!address.isEmpty() && !address.equals("None") && !ServiceRanges.hasAddress(address)) {
            errors.add(addressError(
                    service,
                    "the provided IP (" + address + ") is not in the valid range. The range of valid IPs is "
                            + ServiceRanges.ADDRESSES));
        }
        JsonNode ports = service.at("/spec/ports");
        for (int i = 0; i < ports.size(); i++) {
            int port = ports.path(i).path("nodePort").asInt();
            if (port != 0 && !ServiceRanges.hasNodePort(port)) {
                errors.add(portError(
                        i,
                        port,
                        "provided port is not in the valid range. The range of valid ports is "
                                + ServiceRanges.FIRST_NODE_PORT + "-" + ServiceRanges.LAST_NODE_PORT));
            }
        }
        return errors;
    }

    private static FieldError addressError(JsonNode service, String why) {
        return FieldError.invalid(
                "spec.clusterIPs",
                service.at("/spec/clusterIPs"),
                "failed to allocate IP " + service.at("/spec/clusterIP").asText() + ": " + why);
    }

    private static FieldError portError(int index, int port, String why) {
        return FieldError.invalid("spec.ports[" + index + "].nodePort", port, why);
    }
}
