package io.althing.compatibility.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.process.Polling;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What becomes of the pods of a node that stops reporting.
@Tag("extended")
class SilentNodeTest {
    private static final String POD = "/api/v1/namespaces/default/pods/web";
    private static final String READY = "'status':{'conditions':[{'type':'Ready','status':'True'}]}";

    private static void send(KubernetesCluster cluster, String method, String path, String json) {
        var response = cluster.send(0, method, path, json.replace('\'', '"'));
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 202);
    }

    private static void await(KubernetesCluster cluster, String path, String text) {
        Polling.await(
                text,
                Duration.ofSeconds(60),
                () -> cluster.send(0, "GET", path, "").body().contains(text));
    }

    @Test
    void itsPodsAreEvictedOnceAnotherNodeIsReadyAndEndWithTheNode() {
        try (var cluster = new KubernetesCluster(1, "--kubernetes-node-grace=1s")) {
            String leases = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases";
            send(cluster, "POST", leases, "{'metadata':{'name':'silent'},'spec':{'leaseDurationSeconds':3600}}");
            send(cluster, "POST", "/api/v1/nodes", "{'metadata':{'name':'silent'}," + READY + "}");
            send(
                    cluster,
                    "POST",
                    "/api/v1/namespaces/default/pods",
                    "{'metadata':{'name':'web'},'spec':{'nodeName':'silent',"
                            + "'containers':[{'name':'main','image':'v1'}],"
                            + "'tolerations':[{'operator':'Exists','effect':'NoExecute','tolerationSeconds':0}]}}");
            send(cluster, "PUT", POD + "/status", "{'metadata':{'name':'web'}," + READY + "}");

            send(cluster, "DELETE", leases + "/silent", "");
            await(cluster, "/api/v1/nodes/silent", "node.kubernetes.io/unreachable");
            await(cluster, POD, "NodeNotReady");
            assertThat(cluster.send(0, "GET", POD, "").body()).doesNotContain("DisruptionTarget");

            send(cluster, "POST", leases, "{'metadata':{'name':'other'},'spec':{'leaseDurationSeconds':3600}}");
            send(cluster, "POST", "/api/v1/nodes", "{'metadata':{'name':'other'}," + READY + "}");
            await(cluster, POD, "deletionTimestamp");
            send(cluster, "DELETE", "/api/v1/nodes/silent", "");
            await(cluster, POD, "NotFound");
        }
    }
}
