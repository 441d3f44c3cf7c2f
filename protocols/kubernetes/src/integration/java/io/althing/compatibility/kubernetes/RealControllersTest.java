package io.althing.compatibility.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.process.ForeignPrograms;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Kubernetes' own controllers and scheduler, against our API, instead of or beside our
/// controllers.
@Tag("thorough")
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

    private static final String OTHER_KINDS = """
            ---
            apiVersion: v1
            kind: ReplicationController
            metadata: {name: old}
            spec: {replicas: 2, template: {metadata: {labels: {app: old}}, spec: {containers: [{name: a, image: a}]}}}
            ---
            apiVersion: policy/v1
            kind: PodDisruptionBudget
            metadata: {name: old}
            spec: {minAvailable: 1, selector: {matchLabels: {app: old}}}
            ---
            apiVersion: rbac.authorization.k8s.io/v1
            kind: ClusterRole
            metadata: {name: part, labels: {part: sum}}
            rules: [{apiGroups: [""], resources: [pods], verbs: [get]}]
            ---
            apiVersion: rbac.authorization.k8s.io/v1
            kind: ClusterRole
            metadata: {name: sum}
            aggregationRule: {clusterRoleSelectors: [{matchLabels: {part: sum}}]}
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

    /// The setup that the docs recommend for controllers that Althing lacks, or that a user wants to replace.
    @Test
    void chosenControllersAndTheSchedulerRunBesideOurs() {
        Stream.of("kubectl", "kube-scheduler", "kube-controller-manager").forEach(ForeignPrograms::find);
        try (var cluster = new KubernetesCluster(
                1, "--kubernetes-controllers=all,-scheduler,-node-lifecycle,-replicationcontroller,-disruption")) {
            Kubectl kubectl = cluster.kubectl();
            kubectl.input(NODE + OTHER_KINDS).ok("create -f -");
            String flags = "--secure-port=0 --kubeconfig=" + cluster.kubeconfig();
            try (var _ = new PretendedNodes(cluster, "default", true);
                    var _ = kubectl.program("kube-scheduler").start(flags);
                    var _ = kubectl.program("kube-controller-manager")
                            .start(flags, "--controllers=replicationcontroller,disruption,clusterrole-aggregation")) {
                kubectl.ok("wait --timeout=100s pdb/old --for=jsonpath={.status.disruptionsAllowed}=1");
                kubectl.ok("wait --timeout=100s clusterrole/sum --for=jsonpath={.rules[0].verbs[0]}=get");
                // Our garbage collector deletes the pods that their controller has created.
                kubectl.ok("delete rc/old --cascade=foreground");
                assertThat(kubectl.ok("get pods -o name")).isEmpty();
            }
        }
    }
}
