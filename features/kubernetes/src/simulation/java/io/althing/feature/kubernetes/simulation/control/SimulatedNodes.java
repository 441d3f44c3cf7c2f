package io.althing.feature.kubernetes.simulation.control;

import static io.althing.feature.kubernetes.object.ApiResource.LEASES;
import static io.althing.feature.kubernetes.object.ApiResource.NODES;
import static io.althing.feature.kubernetes.object.ApiResource.PODS;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.PodFacts;
import io.althing.feature.kubernetes.controller.StatusConditions;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.Timestamps;
import java.util.List;

/// Nodes that renew their Leases, start pods, let those of Jobs succeed, and confirm deletions.
final class SimulatedNodes {
    static final int LEASE_SECONDS = 4;

    private SimulatedNodes() {}

    static void step(ClientView view, List<String> running, long nowMillis) {
        for (String name : running) {
            view.ensure(NODES, "", name, "'status':{'allocatable':{'pods':'50','cpu':'4','memory':'4Gi'}}");
            view.ensure(LEASES, "kube-node-lease", name, "'spec':{'leaseDurationSeconds':" + LEASE_SECONDS + "}");
            view.local()
                    .find(LEASES, "kube-node-lease", name)
                    .filter(lease -> nowMillis - Timestamps.millis(lease.at("/spec/renewTime")) >= 1000)
                    .ifPresent(lease -> view.change(
                            LEASES,
                            lease,
                            "",
                            next -> next.withObjectProperty("spec").put("renewTime", Timestamps.micros(nowMillis))));
            view.local()
                    .find(NODES, "", name)
                    .filter(node -> !StatusConditions.isTrue(node.path("status"), "Ready"))
                    .ifPresent(node -> view.change(NODES, node, "status", next -> setReady(next, nowMillis)));
        }
        for (ObjectNode pod : view.list(PODS)) {
            if (running.contains(PodFacts.node(pod))) {
                run(view, pod, nowMillis);
            }
        }
    }

    private static void run(ClientView view, ObjectNode pod, long nowMillis) {
        if (Metadata.isDeleting(pod)) {
            if (pod.at("/metadata/deletionGracePeriodSeconds").asLong() > 0) {
                view.delete(PODS, pod, "'gracePeriodSeconds':0");
            }
        } else if (!PodFacts.hasEnded(pod)
                && pod.at("/spec/restartPolicy").asText().equals("Never")) {
            view.change(
                    PODS,
                    pod,
                    "status",
                    next -> next.withObjectProperty("status").put("phase", "Succeeded"));
        } else if (!PodFacts.hasEnded(pod) && !PodFacts.isReady(pod)) {
            view.change(
                    PODS,
                    pod,
                    "status",
                    next -> setReady(next, nowMillis).put("phase", "Running").put("podIP", "10.0.0.1"));
        }
    }

    private static ObjectNode setReady(ObjectNode object, long nowMillis) {
        ObjectNode status = object.withObjectProperty("status");
        StatusConditions.set(status, "Ready", "True", "Running", "", nowMillis);
        return status;
    }
}
