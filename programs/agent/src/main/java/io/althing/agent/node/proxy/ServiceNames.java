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
import java.util.function.Predicate;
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

    /// A port at which a Service, or a pod of a headless Service, is reached.
    ///
    /// @param name the name of the port; empty if it has none
    /// @param targets the names of [Entry]s. The ports of one EndpointSlice share this list, because a
    ///     small slice can have 100 ports for each of 1,000 endpoints
    public record Port(
            String namespace, String service, String name, String protocol, List<String> targets, int number) {
        Port(JsonNode service, JsonNode port, List<String> targets, int number) {
            this(
                    Metadata.namespace(service),
                    Metadata.name(service),
                    port.path("name").asText(""),
                    port.path("protocol").asText("TCP"),
                    targets,
                    number);
        }
    }

    private record SamePorts(Map<String, Integer> actual, boolean hasAlias) {}

    final Map<InetSocketAddress, ServiceRoute> routes = new HashMap<>();

    /// The headless Services that have more pods than there are aliases.
    final Set<ObjectNode> incomplete = new HashSet<>();

    private final List<Entry> entries = new ArrayList<>();
    private final List<Port> ports = new ArrayList<>();
    private final Map<String, InetAddress> aliases = new HashMap<>();
    private final Set<InetAddress> taken = new HashSet<>();
    private final Map<String, InetAddress> earlier;
    private final String node;
    private final InetAddress nodeAddress;
    private final Predicate<String> hasOwnAddress;

    /// @param hasOwnAddress whether an address is that of a container on this node
    /// @param previous the names before the change, whose aliases stay as they are; null at the
    ///     start
    ServiceNames(
            Collection<ObjectNode> services,
            Collection<ObjectNode> slices,
            String node,
            InetAddress nodeAddress,
            Predicate<String> hasOwnAddress,
            @Nullable ServiceNames previous) {
        this.hasOwnAddress = hasOwnAddress;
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
                service.at("/spec/ports")
                        .forEach(port -> ports.add(new Port(
                                service,
                                port,
                                List.of(Metadata.name(service)),
                                port.path("port").asInt())));
            } else if (address.equals("None")) {
                Map<SamePorts, List<String>> targets = new HashMap<>();
                ServiceEndpoint.of(slicesByService.getOrDefault(
                                Metadata.namespace(service) + "/" + Metadata.name(service), List.of()))
                        .stream()
                        .filter(ServiceEndpoint::isReady)
                        .forEach(each -> add(service, each, targets));
            }
        }
    }

    public List<Entry> entries() {
        return entries;
    }

    List<Port> ports() {
        return ports;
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

    private void add(ObjectNode service, ServiceEndpoint endpoint, Map<SamePorts, List<String>> targets) {
        Map<Integer, Integer> actualPorts = new TreeMap<>();
        for (JsonNode port : service.at("/spec/ports")) {
            int actual = endpoint.ports().getOrDefault(port.path("name").asText(""), 0);
            if (port.path("protocol").asText("TCP").equals("TCP")
                    && ServiceRoute.isSafe(endpoint.address(), actual, nodeAddress)) {
                actualPorts.put(declaredPort(port), actual);
            }
        }
        String namespace = Metadata.namespace(service);
        // Users can write EndpointSlices, and a name with a line break or a dot could redirect other names.
        String label = endpoint.name().matches("[a-z0-9-]{1,63}")
                ? endpoint.name()
                : endpoint.address().getHostAddress().replaceAll("\\W", "-");
        String name = label + "." + Metadata.name(service);
        InetAddress address = endpoint.address();
        // A pod with an address of its own listens at the ports that it declares.
        boolean needsAlias = !endpoint.node().isEmpty()
                && !hasOwnAddress.test(address.getHostAddress())
                && actualPorts.entrySet().stream()
                        .anyMatch(each -> !each.getKey().equals(each.getValue()));
        if (needsAlias) {
            if (aliases.size() >= ALIASES_MAX) {
                incomplete.add(service);
                return;
            }
            InetAddress alias = aliases.computeIfAbsent(name + "." + namespace, this::aliasFor);
            actualPorts.forEach((declared, actual) -> routes.put(
                    new InetSocketAddress(alias, declared),
                    new ServiceRoute(service, List.of(new InetSocketAddress(endpoint.address(), actual)), _ -> true)));
            address = alias;
        }
        entries.add(new Entry(namespace, Metadata.name(service), address));
        entries.add(new Entry(namespace, name, address));
        targets.computeIfAbsent(new SamePorts(endpoint.ports(), needsAlias), same -> addPorts(service, same))
                .add(name);
    }

    /// Adds the ports of a group of endpoints, and returns the list for the names of these endpoints.
    private List<String> addPorts(ObjectNode service, SamePorts same) {
        List<String> names = new ArrayList<>();
        for (JsonNode port : service.at("/spec/ports")) {
            if (same.actual.get(port.path("name").asText("")) instanceof Integer actual && actual > 0) {
                ports.add(new Port(service, port, names, same.hasAlias ? declaredPort(port) : actual));
            }
        }
        return names;
    }

    private static int declaredPort(JsonNode port) {
        return port.path(port.path("targetPort").isNumber() ? "targetPort" : "port")
                .asInt();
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
