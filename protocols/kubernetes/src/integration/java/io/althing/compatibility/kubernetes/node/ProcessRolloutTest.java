package io.althing.compatibility.kubernetes.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Runs the example of the docs on two nodes and three members, under load.
@EnabledOnOs(OS.LINUX)
@Tag("thorough")
class ProcessRolloutTest {
    private static final int CLIENTS = 3;
    private static final int PODS = 10;

    private final Set<String> responses = ConcurrentHashMap.newKeySet();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicLong requests = new AtomicLong();
    private final AtomicLong lost = new AtomicLong();

    /// 1 while the node is being killed, and 2 afterwards.
    private final AtomicInteger killSteps = new AtomicInteger();

    @Test
    @Timeout(value = 6, unit = TimeUnit.MINUTES)
    void tenProcessesAreRolledForwardAndBackAndOutliveTheLeaderAndANode(@TempDir Path folder) throws IOException {
        ForeignPrograms.find("node");
        String[] manifest =
                Files.readString(Path.of("../../examples/kubernetes/web.yaml")).split("\n---\n", -1);
        try (var cluster = new NodeCluster(folder, 3);
                ScheduledExecutorService load = Executors.newScheduledThreadPool(CLIENTS)) {
            int leader = cluster.api.members().leader();
            cluster.member = (leader + 1) % 3;
            String address = cluster.ok(
                            "POST",
                            "services",
                            manifest[0].replace("NodePort", "ClusterIP").replace(", nodePort: 30080", ""))
                    .at("/spec/clusterIP")
                    .asText();
            cluster.ok("POST", "configmaps", manifest[1]);
            // Both nodes are on one machine, where the first has the address of the Service.
            cluster.startNode("a", "--enable-commands --pod-ports 9000-9099");
            Polling.await(
                    "the proxy",
                    NodeCluster.LIMIT,
                    () -> !NodeCluster.fetch(address, 8080).contains("refused"));
            Process second = cluster.start(cluster.nodeCommand(
                    "b", "--enable-commands --pod-ports 9100-9199 --address 127.0.0.2 --lease-seconds 6"));
            cluster.await("nodes/b", "/status/conditions/0/status", "True");
            String toleration = "tolerations: [{operator: Exists, effect: NoExecute, tolerationSeconds: 0}]";
            cluster.ok("POST", "deployments", manifest[2].replace("containers:", toleration + "\n      containers:"));
            awaitRollout(cluster);
            Polling.await(
                    "an endpoint",
                    NodeCluster.LIMIT,
                    () -> NodeCluster.fetch(address, 8080).startsWith("version 1"));
            for (int i = 0; i < CLIENTS; i++) {
                var _ = load.scheduleWithFixedDelay(() -> request(address), 0, 10, TimeUnit.MILLISECONDS);
            }

            setVersion(cluster, 2);
            awaitTenPodsOf(cluster, 2);
            setVersion(cluster, 1);
            Polling.await(
                    "the rollback",
                    NodeCluster.LIMIT,
                    () -> responses.stream().anyMatch(each -> each.startsWith("version 1")));
            // Without a handover. The agents have their watches at this member.
            cluster.api.members().cut(leader);
            cluster.await("nodes/a", "/kind", "Node");
            cluster.api.members().stop(leader);
            awaitTenPodsOf(cluster, 1);
            assertThat(failures).isEmpty();

            killNode(cluster, second);
            awaitTenPodsOf(cluster, 1);
            assertThat(failures).isEmpty();
            System.out.println(requests + " requests, of which the killed processes had accepted " + lost);
        }
    }

    /// Returns when all pods are on the other node.
    private void killNode(NodeCluster cluster, Process second) throws IOException {
        assertThat(nodesOfPods(cluster.ok("GET", "pods", ""))).contains("a", "b");
        killSteps.incrementAndGet();
        ChildProgram.kill(second);
        Polling.await(
                "closed ports",
                NodeCluster.LIMIT,
                () -> IntStream.range(9100, 9200)
                        .allMatch(port -> NodeCluster.fetch("127.0.0.2", port).contains("refused")));
        killSteps.incrementAndGet();
        cluster.await(
                "pods", pods -> nodesOfPods(pods).stream().filter("a"::equals).count() == PODS);
    }

    private void request(String address) {
        int stepsBefore = killSteps.get();
        String response = NodeCluster.fetch(address, 8080);
        requests.incrementAndGet();
        if (response.startsWith("version ")) {
            responses.add(response);
        } else if (stepsBefore < 2 && killSteps.get() > 0) {
            lost.incrementAndGet();
        } else {
            failures.add(response);
        }
    }

    private static void setVersion(NodeCluster cluster, int version) {
        cluster.ok(
                "PATCH",
                "deployments/web",
                "spec: {template: {spec: {containers: [{name: web, env: [{name: VERSION, value: '%d'}]}]}}}"
                        .formatted(version));
    }

    private static void awaitRollout(NodeCluster cluster) {
        cluster.await(
                "deployments/web",
                web -> web.at("/status/observedGeneration").equals(web.at("/metadata/generation"))
                        && List.of("replicas", "updatedReplicas", "availableReplicas").stream()
                                .allMatch(
                                        count -> web.path("status").path(count).asInt() == PODS));
    }

    private void awaitTenPodsOf(NodeCluster cluster, int version) {
        awaitRollout(cluster);
        responses.clear();
        Polling.await("responses of ten processes", NodeCluster.LIMIT, () -> {
            if (!responses.stream().allMatch(each -> each.startsWith("version " + version))) {
                responses.clear();
            }
            return responses.size() >= PODS;
        });
    }

    private static List<String> nodesOfPods(JsonNode pods) {
        return ObjectJson.stream(pods.path("items"))
                .filter(pod -> pod.at("/metadata/deletionTimestamp").isMissingNode())
                .map(pod -> pod.at("/spec/nodeName").asText())
                .toList();
    }
}
