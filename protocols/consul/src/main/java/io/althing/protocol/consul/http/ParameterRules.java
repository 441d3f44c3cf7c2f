package io.althing.protocol.consul.http;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Checks the query parameters of a request, for both members and agents. Every parameter that has
/// a meaning in Consul is either read by its route or rejected here. Other parameters are ignored,
/// as in Consul, because clients send the same options with all their requests.
public final class ParameterRules {
    /// A parameter of Consul that is not supported.
    ///
    /// @param path the prefix of the paths on which the parameter is rejected
    /// @param neutral the values that are accepted, because they mean the same as omitting the
    ///     parameter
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

    /// Rejects a request that uses an unsupported parameter.
    ///
    /// @param values returns all values of a parameter, or an empty list if the request lacks it
    /// @throws ApiException if the request asks for something that is not supported
    public static void check(String path, Function<String, List<String>> values) {
        for (Unserved parameter : UNSERVED) {
            if (path.startsWith(parameter.path()) && !parameter.neutral().containsAll(values.apply(parameter.name()))) {
                throw ApiException.badRequest(
                        "Invalid query parameter: \"" + parameter.name() + "\" - " + parameter.reason());
            }
        }
    }

    /// Returns the query parameters that are equivalent to the request's headers, such as `ns` for
    /// `X-Consul-Namespace`.
    ///
    /// @param headers returns the value of a header, or null if the request lacks it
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
