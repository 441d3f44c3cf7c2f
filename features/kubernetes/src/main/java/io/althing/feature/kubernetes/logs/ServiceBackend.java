package io.althing.feature.kubernetes.logs;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.LocalObjects;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.ServiceEndpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A ready endpoint of a Service, to which a member can send a request.
///
/// @param podName the pod that the endpoint refers to; empty if there is none
public record ServiceBackend(String namespace, String address, int port, String podName) {
    /// Requests rotate among about this many endpoints of a Service.
    private static final int BACKENDS_MAX = 1_000;

    /// Returns the ready endpoints for one element of a Service's `spec.ports`.
    public static List<ServiceBackend> of(LocalObjects objects, JsonNode service, JsonNode port) {
        String namespace = Metadata.namespace(service);
        List<ServiceBackend> ready = new ArrayList<>();
        for (var slices = objects.scan(ApiResource.ENDPOINT_SLICES, namespace).iterator();
                slices.hasNext() && ready.size() < BACKENDS_MAX; ) {
            ObjectNode slice = slices.next();
            if (ServiceEndpoint.serviceOf(slice).equals(Metadata.name(service))) {
                ObjectJson.stream(slice.path("ports"))
                        .filter(each -> each.path("name")
                                .asText("")
                                .equals(port.path("name").asText("")))
                        .forEach(actual -> ObjectJson.stream(slice.path("endpoints"))
                                .filter(each -> each.at("/conditions/ready").asBoolean(true))
                                .forEach(each -> ready.add(new ServiceBackend(
                                        namespace,
                                        each.at("/addresses/0").asText(),
                                        actual.path("port").asInt(),
                                        each.at("/targetRef/name").asText("")))));
            }
        }
        return ready;
    }

    /// Returns the pod at this endpoint. Users can write EndpointSlices, so the pod must be in the
    /// namespace of the Service, and must have the endpoint's address.
    public Optional<ObjectNode> pod(LocalObjects objects) {
        return podName.isEmpty()
                ? Optional.empty()
                : objects.find(ApiResource.PODS, namespace, podName)
                        .filter(pod -> pod.at("/status/podIP").asText().equals(address));
    }
}
