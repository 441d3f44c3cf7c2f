package io.althing.protocol.consul.http;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The rules for query parameters that members and agents share. Each parameter that has a meaning in
/// Consul is read by its route or listed here. Others are ignored, as Consul ignores them: clients
/// send the same options with all their calls.
public final class ParameterRules {
    /// A parameter that is refused.
    ///
    /// @param path the beginning of the paths where it has a meaning
    /// @param neutral the values that mean the same as its absence
    private record Unserved(String path, String name, Set<String> neutral, String reason) {}

    private static final String ENTERPRISE = "there are no namespaces and partitions, as in Consul's community edition";
    private static final String PEERS = "there are no cluster peers: name another data centre with dc";
    private static final String WAN = "data centres do not gossip: see /v1/catalog/datacenters";
    private static final String EVENTS =
            "events are not selected by services: select their nodes with the parameter node";
    private static final Set<String> EMPTY = Set.of("");

    private static final List<Unserved> UNSERVED = List.of(
            new Unserved("/", "ns", Set.of("", "default"), ENTERPRISE),
            new Unserved("/", "partition", Set.of("", "default"), ENTERPRISE),
            new Unserved("/", "peer", EMPTY, PEERS),
            new Unserved("/", "sameness-group", EMPTY, PEERS),
            new Unserved("/", "sg", EMPTY, PEERS),
            new Unserved("/", "segment", Set.of("", "_all"), "there are no network segments: leave it out"),
            new Unserved("/v1/agent/join/", "wan", EMPTY, WAN),
            new Unserved("/v1/agent/force-leave/", "wan", EMPTY, WAN),
            new Unserved("/v1/query/", "connect", Set.of("", "false", "0"), "there is no service mesh: leave it out"),
            new Unserved("/v1/operator/usage", "global", Set.of(), "ask each data centre with dc"),
            new Unserved("/v1/event/fire/", "service", EMPTY, EVENTS),
            new Unserved("/v1/event/fire/", "tag", EMPTY, EVENTS));

    private ParameterRules() {}

    /// @param values gives all values of a parameter; none if the request does not have it
    /// @throws ApiException if the request asks for something that is not served
    public static void check(String path, Function<String, List<String>> values) {
        for (Unserved parameter : UNSERVED) {
            if (path.startsWith(parameter.path()) && !parameter.neutral().containsAll(values.apply(parameter.name()))) {
                throw ApiException.badRequest(
                        "Invalid query parameter: \"" + parameter.name() + "\" - " + parameter.reason());
            }
        }
    }

    /// The parameters that the headers of a request stand for.
    ///
    /// @param headers gives the value of a header; null if the request does not have it
    public static Map<String, String> ofHeaders(String path, Function<String, @Nullable String> headers) {
        var parameters = new TreeMap<String, String>();
        Map.of("X-Consul-Namespace", "ns", "X-Consul-Partition", "partition").forEach((header, name) -> {
            String value = headers.apply(header);
            if (value != null) {
                parameters.put(name, value);
            }
        });
        String accept = String.valueOf(headers.apply("Accept"));
        if (path.startsWith("/v1/agent/health/") && accept.startsWith("text/plain")) {
            parameters.put("format", "text");
        } else if (path.equals("/v1/agent/metrics") && accept.contains("application/openmetrics-text")) {
            parameters.put("format", "prometheus");
        }
        return parameters;
    }
}
