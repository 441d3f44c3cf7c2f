package io.althing.compatibility.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.process.ForeignPrograms;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Kubernetes' own controllers and scheduler, against our API with our controllers off.
@Tag("extended")
class RealControllersTest {
    private static final String NODE = """
            apiVersion: v1
            kind: Node
            metadata: {name: only}
            status:
              capacity: {cpu: "4", memory: 4Gi, pods: "20"}
              allocatable: {cpu: "4", memory: 4Gi, pods: "20"}
              conditions: [{type: Ready, status: "True"}]
            """;

    @Test
    void aDeploymentRollsOutAndIsCollected() {
        Stream.of("kubectl", "kube-scheduler", "kube-controller-manager").forEach(ForeignPrograms::find);
        try (var cluster = new KubernetesCluster(1, "--kubernetes-controllers=none")) {
            Kubectl kubectl = cluster.kubectl();
            kubectl.input(NODE).ok("create -f -");
            String flags = "--secure-port=0 --kubeconfig=" + cluster.kubeconfig();
            try (var _ = new PretendedNodes(cluster, "default", true);
                    var scheduler = kubectl.program("kube-scheduler").start(flags);
                    var manager = kubectl.program("kube-controller-manager")
                            .start(flags, "--node-monitor-grace-period=10m", "--node-startup-grace-period=10m")) {
                kubectl.ok("create deployment web --image=v1 --replicas=3");
                kubectl.ok("rollout status deployment/web");
                kubectl.ok("set image deployment/web *=v2");
                kubectl.ok("rollout status deployment/web");
                assertThat(kubectl.ok("get pods --show-managed-fields -o yaml"))
                        .contains("manager: kube-controller-manager", "nodeName: only")
                        .doesNotContain("manager: althing-");
                kubectl.ok("delete deployment/web --cascade=foreground");
                assertThat(kubectl.ok("get pods,replicasets -o name")).isEmpty();
                assertThat(List.of(scheduler, manager))
                        .allMatch(each -> each.program().process().isAlive());
            }
        }
    }
}
