package io.althing.feature.kubernetes.nativeapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.api.v1.RolloutReplicaSet;
import io.althing.api.v1.RolloutResponse;
import io.althing.feature.kubernetes.controller.Owners;
import io.althing.feature.kubernetes.controller.StatusConditions;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.resource.Resource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/// Builds the response that shows the rollout of a Deployment. Add all ReplicaSets first, and then
/// the pods.
final class RolloutView {
    private final ObjectNode deployment;
    private final Resource pods;
    private final Map<String, RolloutReplicaSet.Builder> byUid = new HashMap<>();

    RolloutView(ObjectNode deployment, Resource pods) {
        this.deployment = deployment;
        this.pods = pods;
    }

    private static String controllerUid(JsonNode object) {
        return Owners.controllerOf(object).path("uid").asText();
    }

    void addReplicaSet(ObjectNode set) {
        if (controllerUid(set).equals(Metadata.uid(deployment))) {
            var view = RolloutReplicaSet.newBuilder()
                    .setName(Metadata.name(set))
                    .setDesired(set.at("/spec/replicas").asInt())
                    .setNumber(set.at("/metadata/annotations")
                            .path("deployment.kubernetes.io/revision")
                            .asLong());
            set.at("/spec/template/spec/containers")
                    .forEach(each -> view.addImages(each.path("image").asText()));
            byUid.put(Metadata.uid(set), view);
        }
    }

    void addPod(ObjectNode pod) {
        if (byUid.get(controllerUid(pod)) instanceof RolloutReplicaSet.Builder set) {
            int column =
                    pods.columns().stream().map(Resource.Column::name).toList().indexOf("Status");
            set.addPodsBuilder()
                    .setName(Metadata.name(pod))
                    .setStatus(pods.cells(pod, 0).path(column).asText())
                    .setNode(pod.at("/spec/nodeName").asText(""))
                    .setReady(StatusConditions.isTrue(pod.path("status"), "Ready") && !Metadata.isDeleting(pod));
        }
    }

    RolloutResponse response() {
        JsonNode status = deployment.path("status");
        int desired = deployment.at("/spec/replicas").asInt();
        JsonNode progressing = StatusConditions.find(status, "Progressing");
        JsonNode problem = progressing.path("status").asText("True").equals("True")
                ? StatusConditions.find(status, "ReplicaFailure")
                : progressing;
        return RolloutResponse.newBuilder()
                .setDesired(desired)
                .setUpdated(status.path("updatedReplicas").asInt())
                .setAvailable(status.path("availableReplicas").asInt())
                .setComplete(status.path("observedGeneration").asLong() >= Metadata.generation(deployment)
                        && Stream.of("replicas", "updatedReplicas", "availableReplicas")
                                .allMatch(each -> status.path(each).asInt() == desired))
                .setProblem(problem.path("message").asText(""))
                .addAllReplicaSets(byUid.values().stream()
                        .map(RolloutReplicaSet.Builder::build)
                        .sorted(Comparator.comparingLong(RolloutReplicaSet::getNumber)
                                .thenComparing(RolloutReplicaSet::getName)
                                .reversed())
                        .toList())
                .build();
    }
}
