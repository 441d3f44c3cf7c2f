package io.althing.feature.kubernetes.simulation.control;

import static io.althing.feature.kubernetes.object.ApiResource.CONFIG_MAPS;
import static io.althing.feature.kubernetes.object.ApiResource.CRON_JOBS;
import static io.althing.feature.kubernetes.object.ApiResource.DEPLOYMENTS;
import static io.althing.feature.kubernetes.object.ApiResource.ENDPOINT_SLICES;
import static io.althing.feature.kubernetes.object.ApiResource.JOBS;
import static io.althing.feature.kubernetes.object.ApiResource.NAMESPACES;
import static io.althing.feature.kubernetes.object.ApiResource.PODS;
import static io.althing.feature.kubernetes.object.ApiResource.REPLICA_SETS;
import static io.althing.feature.kubernetes.object.ApiResource.SERVICES;
import static io.althing.feature.kubernetes.object.ApiResource.SERVICE_ACCOUNTS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.PodFacts;
import io.althing.feature.kubernetes.controller.StatusConditions;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Checks that the controllers have reached the desired state, some time after the last fault and
/// the last change by a user.
final class Convergence {
    private static final List<ApiResource> KINDS = List.of(
            NAMESPACES, DEPLOYMENTS, REPLICA_SETS, PODS, CRON_JOBS, JOBS, CONFIG_MAPS, SERVICES, ENDPOINT_SLICES);

    private Convergence() {}

    /// Describes one piece of work that the controllers have not done yet. The result is empty if
    /// they have converged.
    static Optional<String> openWork(ClientView view) {
        List<ObjectNode> all = KINDS.stream()
                .flatMap(type -> view.local().list(type, "").stream())
                .toList();
        Set<String> uids = all.stream().map(Metadata::uid).collect(Collectors.toSet());
        return all.stream()
                .flatMap(object -> {
                    String fault = Metadata.isDeleting(object)
                            ? "is being deleted"
                            : !uids.containsAll(Metadata.ownerReferences(object).findValuesAsText("uid"))
                                    ? "has an owner that is gone"
                                    : fault(object, view);
                    return fault.isEmpty()
                            ? Stream.empty()
                            : Stream.of(object.path("kind").asText() + " " + Metadata.name(object) + " " + fault);
                })
                .findFirst();
    }

    private static String fault(ObjectNode object, ClientView view) {
        JsonNode status = object.path("status");
        return switch (object.path("kind").asText()) {
            case "Deployment" -> {
                JsonNode containers = object.at("/spec/template/spec/containers");
                List<ObjectNode> pods = webPods(view);
                yield pods.size() == SimulatedOperators.REPLICAS
                                && status.path("availableReplicas").asInt() == pods.size()
                                && pods.stream()
                                        .allMatch(pod -> pod.at("/spec/containers/0/image")
                                                .equals(containers.at("/0/image")))
                        ? ""
                        : "is not rolled out: " + status;
            }
            case "Job" ->
                StatusConditions.isTrue(status, "Complete")
                                && status.path("succeeded").asInt() == SimulatedOperators.COMPLETIONS
                        ? ""
                        : "is not complete: " + status;
            case "Pod" ->
                (PodFacts.isReady(object) || PodFacts.hasEnded(object))
                                && Metadata.finalizers(object).isEmpty()
                        ? ""
                        : "does not run, or was not counted: " + status;
            case "Service" ->
                view.list(ENDPOINT_SLICES).stream()
                                .flatMap(slice -> slice.path("endpoints").findValuesAsText("uid").stream())
                                .sorted()
                                .toList()
                                .equals(webPods(view).stream()
                                        .map(Metadata::uid)
                                        .sorted()
                                        .toList())
                        ? ""
                        : "has wrong endpoints";
            case "Namespace" ->
                view.local()
                                .find(SERVICE_ACCOUNTS, Metadata.name(object), "default")
                                .isPresent()
                        ? ""
                        : "has no ServiceAccount";
            default -> "";
        };
    }

    private static List<ObjectNode> webPods(ClientView view) {
        return view.list(PODS).stream()
                .filter(pod -> Metadata.labels(pod).containsKey("app"))
                .toList();
    }
}
