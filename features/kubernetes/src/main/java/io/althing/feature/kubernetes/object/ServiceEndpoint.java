package io.althing.feature.kubernetes.object;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// One port of one endpoint in an EndpointSlice.
///
/// @param name the endpoint's `hostname`, or else the name of its pod; empty if it has neither
/// @param portName the name of the port in the Service
/// @param port the port number; 0 in a slice without ports
/// @param isServing whether the endpoint can serve requests. Unlike `isReady`, this can be true
///     while the pod terminates
public record ServiceEndpoint(
        InetAddress address, String name, String node, String portName, int port, boolean isReady, boolean isServing) {
    private static final String SERVICE_LABEL = "kubernetes.io/service-name";

    /// Returns the name of the Service that a slice belongs to; empty if it has none.
    public static String serviceOf(JsonNode slice) {
        return slice.at("/metadata/labels").path(SERVICE_LABEL).asText("");
    }

    /// Returns one entry for each endpoint and port of the slices. Endpoints without an IP address
    /// are skipped.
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
            // Skip an address of the type FQDN. Kubernetes defines no behaviour for that type either.
        }
    }
}
