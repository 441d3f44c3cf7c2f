package io.althing.compatibility.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.testkit.process.Polling;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The scheduler in a member. It has a cluster of its own, since its messages count all nodes.
@Tag("extended")
class PodSchedulingTest {
    private static final String PODS = "/api/v1/namespaces/default/pods";

    @AutoClose
    private final KubernetesCluster cluster = new KubernetesCluster(1, "--kubernetes-controllers=scheduler");

    @Test
    void podThatDoesNotFitSaysWhyAndGetsTheFreedSpaceByItsPriority() {
        create("/api/v1/nodes", "{'metadata':{'name':'small'},'status':{'capacity':{'cpu':'1','pods':'10'}}}");
        create("/apis/scheduling.k8s.io/v1/priorityclasses", "{'metadata':{'name':'high'},'value':9}");
        createPod("first", "");
        await(PODS + "/first", "/spec/nodeName", "small");
        createPod("common", "");
        createPod("urgent", "high");

        String reason = "0/1 nodes are available: 1 Insufficient cpu.";
        for (String pod : List.of("common", "urgent")) {
            await(PODS + "/" + pod, "/status/conditions/0/message", reason);
        }
        await("/api/v1/events?fieldSelector=involvedObject.name=common", "/items/0/message", reason);

        cluster.send(0, "DELETE", PODS + "/first?gracePeriodSeconds=0", "");
        await(PODS + "/urgent", "/spec/nodeName", "small");
        assertThat(get(PODS + "/common").at("/status/conditions/0/reason").asText())
                .isEqualTo("Unschedulable");

        create("/api/v1/nodes", "{'metadata':{'name':'second'},'status':{'capacity':{'cpu':'1','pods':'10'}}}");
        await(PODS + "/common", "/spec/nodeName", "second");
        await(
                "/api/v1/events?fieldSelector=involvedObject.name=common,reason=Scheduled",
                "/items/0/message",
                "Successfully assigned default/common to second");
    }

    private void createPod(String name, String priorityClass) {
        String container = "{'name':'a','image':'a','resources':{'requests':{'cpu':'600m'}}}";
        create(
                PODS,
                "{'metadata':{'name':'%s'},'spec':{'priorityClassName':'%s','containers':[%s]}}"
                        .formatted(name, priorityClass, container));
    }

    private void create(String path, String json) {
        var response = cluster.send(0, "POST", path, json.replace('\'', '"'));
        assertThat(response.statusCode()).as(response.body()).isEqualTo(201);
    }

    private void await(String path, String pointer, String value) {
        Polling.isTrueWithin(
                Duration.ofSeconds(60), () -> get(path).at(pointer).asText().equals(value));
        assertThat(get(path).at(pointer).asText()).as("%s", get(path)).isEqualTo(value);
    }

    private JsonNode get(String path) {
        return ObjectJson.parse(cluster.send(0, "GET", path, "").body().getBytes(StandardCharsets.UTF_8));
    }
}
