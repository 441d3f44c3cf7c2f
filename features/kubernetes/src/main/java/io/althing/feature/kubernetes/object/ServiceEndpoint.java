package io.althing.feature.kubernetes.object;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// One port of one endpoint in an EndpointSlice.
///
/// @param name its `hostname`, or the name of its pod; empty if it has neither
/// @param portName that of the Service's port
/// @param port 0 in a slice without ports
/// @param isServing whether it responds, even if it is being deleted
public record ServiceEndpoint(
        InetAddress address, String name, String node, String portName, int port, boolean isReady, boolean isServing) {
    private static final String SERVICE_LABEL = "kubernetes.io/service-name";

    /// Returns the name of a slice's Service; empty if it has none.
    public static String serviceOf(JsonNode slice) {
        return slice.at("/metadata/labels").path(SERVICE_LABEL).asText("");
    }

    /// Returns the endpoints that have an IP address.
    public static List<ServiceEndpoint> of(Collection<? extends JsonNode> slices) {
        List<ServiceEndpoint> all = new ArrayList<>();
        for (JsonNode slice : slices) {
            JsonNode ports =
                    slice.path("ports").isEmpty() ? ObjectJson.array().add(ObjectJson.object()) : slice.path("ports");
            for (JsonNode endpoint : slice.path("endpoints")) {
                ports.forEach(port -> add(endpoint, port, all));
            }
        }
        return all;
    }

    private static void add(JsonNode endpoint, JsonNode port, List<ServiceEndpoint> all) {
        boolean isReady = endpoint.at("/conditions/ready").asBoolean(true);
        try {
            all.add(new ServiceEndpoint(
                    InetAddress.ofLiteral(endpoint.at("/addresses/0").asText()),
                    endpoint.path("hostname")
                            .asText(endpoint.at("/targetRef/name").asText("")),
                    endpoint.path("nodeName").asText(""),
                    port.path("name").asText(""),
                    Math.clamp(port.path("port").asInt(), 0, 65_535),
                    isReady,
                    endpoint.at("/conditions/serving").asBoolean(isReady)));
        } catch (IllegalArgumentException _) {
            // The address type FQDN has no meaning in Kubernetes either.
        }
    }
}
