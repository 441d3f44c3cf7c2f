package io.althing.agent.node.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ServiceEndpoint;
import io.althing.feature.kubernetes.object.ServiceRanges;
import io.althing.store.data.Limit;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The names that pods can resolve, computed from the Services and their endpoints.
///
/// A client of a headless Service connects to the port that the pod has declared, but the pod
/// listens on a port that its node has assigned. So each such pod gets an *alias*: a loopback
/// address at which this node's proxy forwards the declared ports to the assigned ones.
public final class ServiceNames {
    @Limit(
            of = "pods of headless Services for which one node forwards ports",
            per = Limit.Per.CLUSTER,
            beyond = "further names do not resolve, and the Service gets an Event",
            unshared = "teams share the machines of nodes and agents")
    private static final int ALIASES_MAX = 2_048;

    private static final int HOSTNAME_LENGTH_MAX = 63;

    /// One name with one of its addresses.
    ///
    /// @param name the name within its namespace, such as `web` or `db-0.db`
    public record Entry(String namespace, String name, InetAddress address) {
        /// Returns the line of `/etc/hosts` for the pods of a namespace.
        public String lineIn(String own) {
            String full = name + "." + namespace;
            return address.getHostAddress() + " " + full + ".svc.cluster.local " + full + ".svc.cluster.local. " + full
                    + ".svc " + full + (own.equals(namespace) ? " " + name : "");
        }
    }

    final Map<InetSocketAddress, ServiceRoute> routes = new HashMap<>();

    /// The headless Services that have more pods than there are aliases.
    final Set<ObjectNode> incomplete = new HashSet<>();

    private final List<Entry> entries = new ArrayList<>();
    private final Map<String, InetAddress> aliases = new HashMap<>();
    private final Set<InetAddress> taken = new HashSet<>();
    private final Map<String, InetAddress> earlier;
    private final String node;
    private final InetAddress nodeAddress;

    /// @param previous the names before the change, whose aliases stay as they are; null at the
    ///     start
    ServiceNames(
            Collection<ObjectNode> services,
            Collection<ObjectNode> slices,
            String node,
            InetAddress nodeAddress,
            @Nullable ServiceNames previous) {
        this.node = node;
        this.nodeAddress = nodeAddress;
        this.earlier = previous == null ? Map.of() : previous.aliases;
        taken.addAll(earlier.values());
        Map<String, List<ObjectNode>> slicesByService = slices.stream()
                .collect(Collectors.groupingBy(
                        slice -> Metadata.namespace(slice) + "/" + ServiceEndpoint.serviceOf(slice)));
        for (ObjectNode service : services) {
            String address = service.at("/spec/clusterIP").asText();
            if (ServiceRanges.hasAddress(address)) {
                entries.add(
                        new Entry(Metadata.namespace(service), Metadata.name(service), InetAddress.ofLiteral(address)));
            } else if (address.equals("None")) {
                ServiceEndpoint.of(slicesByService.getOrDefault(
                                Metadata.namespace(service) + "/" + Metadata.name(service), List.of()))
                        .stream()
                        .filter(ServiceEndpoint::isReady)
                        .forEach(each -> add(service, each));
            }
        }
    }

    public List<Entry> entries() {
        return entries;
    }

    /// Returns the name that `hostname` prints in a pod.
    public static String hostnameOf(JsonNode pod) {
        String name = pod.at("/spec/hostname").asText(Metadata.name(pod));
        return name.substring(0, Math.min(name.length(), HOSTNAME_LENGTH_MAX)).replaceFirst("[-.]+$", "");
    }

    /// Returns an address in `127.112.0.0/12` for a text. It differs between the nodes of one
    /// machine if the text names the node.
    static InetAddress loopbackFor(String text) {
        long bits = UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).getLeastSignificantBits();
        return InetAddress.ofLiteral(
                "127." + (112 + (bits & 15)) + "." + ((bits >> 8) & 255) + "." + (1 + ((bits >> 16) & 0xffff) % 254));
    }

    static boolean isAlias(InetAddress address) {
        byte[] bytes = address.getAddress();
        return bytes.length == 4 && bytes[0] == 127 && (bytes[1] & 0xf0) == 112;
    }

    private void add(ObjectNode service, ServiceEndpoint endpoint) {
        Map<Integer, Integer> ports = new TreeMap<>();
        for (JsonNode port : service.at("/spec/ports")) {
            int actual = endpoint.ports().getOrDefault(port.path("name").asText(""), 0);
            if (port.path("protocol").asText("TCP").equals("TCP")
                    && ServiceRoute.isSafe(endpoint.address(), actual, nodeAddress)) {
                ports.put(
                        port.path("targetPort").isNumber()
                                ? port.path("targetPort").asInt()
                                : port.path("port").asInt(),
                        actual);
            }
        }
        String namespace = Metadata.namespace(service);
        String name = endpoint.name() + "." + Metadata.name(service);
        InetAddress address = endpoint.address();
        if (!endpoint.node().isEmpty()
                && ports.entrySet().stream().anyMatch(each -> !each.getKey().equals(each.getValue()))) {
            if (aliases.size() >= ALIASES_MAX) {
                incomplete.add(service);
                return;
            }
            InetAddress alias = aliases.computeIfAbsent(name + "." + namespace, this::aliasFor);
            ports.forEach((declared, actual) -> routes.put(
                    new InetSocketAddress(alias, declared),
                    new ServiceRoute(service, List.of(new InetSocketAddress(endpoint.address(), actual)), _ -> true)));
            address = alias;
        }
        entries.add(new Entry(namespace, Metadata.name(service), address));
        // Users can write EndpointSlices, and a name with a line break or a dot could redirect other names.
        if (endpoint.name().matches("[a-z0-9-]{1,63}")) {
            entries.add(new Entry(namespace, name, address));
        }
    }

    private InetAddress aliasFor(String name) {
        InetAddress alias = earlier.get(name);
        for (int attempt = 0; alias == null; attempt++) {
            InetAddress candidate = loopbackFor(node + " " + name + " " + attempt);
            alias = taken.add(candidate) ? candidate : null;
        }
        return alias;
    }
}
