package io.althing.feature.kubernetes.scheduler;

import static io.althing.feature.kubernetes.object.ObjectJson.stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.PodResources;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The scheduling requirements of a pod, parsed once.
///
/// @param requests the requested amounts: thousandths for `cpu`, and whole units for other
///     resources
/// @param affinity the required terms of pod affinity
/// @param antiAffinity the required terms of pod anti-affinity
/// @param preferred the preferred terms of both kinds; those of anti-affinity have negative weights
record PodDemand(
        ObjectNode pod,
        Map<String, Long> requests,
        List<HostPort> ports,
        List<PodTerm> affinity,
        List<PodTerm> antiAffinity,
        List<PodTerm> preferred) {
    /// A port that the pod needs on its node.
    ///
    /// @param address the IP address; empty for all addresses
    record HostPort(String protocol, String address, long port) {
        boolean collidesWith(HostPort other) {
            return port == other.port
                    && protocol.equals(other.protocol)
                    && (address.isEmpty() || other.address.isEmpty() || address.equals(other.address));
        }
    }

    static PodDemand of(ObjectNode pod) {
        JsonNode near = pod.at("/spec/affinity/podAffinity");
        JsonNode apart = pod.at("/spec/affinity/podAntiAffinity");
        List<PodTerm> preferred = Stream.concat(PodTerm.preferred(pod, near, 1), PodTerm.preferred(pod, apart, -1))
                .toList();
        return new PodDemand(
                pod,
                PodResources.requests(pod.path("spec")),
                ports(pod.path("spec")),
                PodTerm.required(pod, near),
                PodTerm.required(pod, apart),
                preferred);
    }

    JsonNode spec() {
        return pod.path("spec");
    }

    boolean hasTerms() {
        return !affinity.isEmpty() || !antiAffinity.isEmpty() || !preferred.isEmpty();
    }

    /// Returns whether any of this pod's terms can select pods in a namespace. If none can, the
    /// terms are skipped, so that they do not use up the step budget of pods in that namespace.
    boolean concerns(String namespace) {
        return Stream.of(affinity, antiAffinity, preferred)
                .flatMap(List::stream)
                .anyMatch(term ->
                        term.namespaceSelector() != null || term.namespaces().contains(namespace));
    }

    private static List<HostPort> ports(JsonNode spec) {
        return Stream.concat(
                        stream(spec.path("containers")),
                        stream(spec.path("initContainers")).filter(PodResources::isSidecar))
                .flatMap(each -> stream(each.path("ports")))
                .filter(each -> each.path("hostPort").asLong() > 0)
                .map(each -> new HostPort(
                        each.path("protocol").asText("TCP"),
                        each.path("hostIP").asText().equals("0.0.0.0")
                                ? ""
                                : each.path("hostIP").asText(),
                        each.path("hostPort").asLong()))
                .toList();
    }
}
