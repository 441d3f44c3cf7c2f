package io.althing.compatibility.kubernetes;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;

/// Stands in for nodes: it makes the pods of a namespace ready, lets those of Jobs succeed, and confirms deletions.
final class PretendedNodes implements AutoCloseable {
    private static final String READY = """
            {"status":{"phase":"Running","podIP":"10.0.0.1","conditions":[{"type":"Ready","status":"True"}]}}""";

    private final SharedIndexInformer<Pod> informer;

    /// @param needsNode whether a pod starts only after a scheduler has bound it
    PretendedNodes(KubernetesCluster cluster, String namespace, boolean needsNode) {
        informer = cluster.client().pods().inNamespace(namespace).inform(new ResourceEventHandler<>() {
            @Override
            public void onAdd(Pod pod) {
                String path = "/api/v1/namespaces/" + namespace + "/pods/"
                        + pod.getMetadata().getName();
                if (pod.isMarkedForDeletion()) {
                    cluster.send(0, "DELETE", path + "?gracePeriodSeconds=0", "");
                } else if (pod.getStatus().getPhase().equals("Pending")
                        && (!needsNode || pod.getSpec().getNodeName() != null)
                        && !pod.getSpec().getContainers().getFirst().getImage().equals("broken")) {
                    String status = pod.getSpec().getRestartPolicy().equals("Always")
                            ? READY
                            : "{\"status\":{\"phase\":\"Succeeded\"}}";
                    cluster.send(0, "PATCH", path + "/status", status, "Content-Type", "application/merge-patch+json");
                }
            }

            @Override
            public void onUpdate(Pod old, Pod pod) {
                onAdd(pod);
            }

            @Override
            public void onDelete(Pod pod, boolean isStateUnknown) {}
        });
    }

    @Override
    public void close() {
        informer.close();
    }
}
