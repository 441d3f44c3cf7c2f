package io.althing.compatibility.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.process.Polling;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Quotas on three members, whose own states lag behind each other.
class ResourceQuotaTest {
    private static final String DEFAULT = "/api/v1/namespaces/default/";

    @AutoClose
    private final KubernetesCluster cluster = new KubernetesCluster(3);

    private HttpResponse<String> send(int member, String method, String path, String body) {
        return cluster.send(
                member, method, DEFAULT + path, body.replace('\'', '"'), "Content-Type", "application/json");
    }

    private HttpResponse<String> createPod(int number, String resources, String query) {
        return send(
                number % 3,
                "POST",
                "pods" + query,
                "{'metadata':{'name':'p%d'},'spec':{'containers':[{'name':'a','image':'a','resources':%s}]}}"
                        .formatted(number, resources));
    }

    private int setPhase(String pod, String phase) {
        return cluster.send(
                        2,
                        "PATCH",
                        DEFAULT + pod + "/status",
                        "{\"status\":{\"phase\":\"" + phase + "\"}}",
                        "Content-Type",
                        "application/merge-patch+json")
                .statusCode();
    }

    private void awaitQuota(String text) {
        IntStream.range(0, 3)
                .forEach(member -> Polling.await(text, Duration.ofMinutes(2), () -> {
                    String quota = send(member, "GET", "resourcequotas/a", "").body();
                    return quota.contains(text.replace('\'', '"')) && !quota.contains("althing.io/reserved\":\"");
                }));
    }

    @Test
    void concurrentWritesThroughAllMembersTakeExactlyTheQuota() {
        String quota = "{'metadata':{'name':'a'},'spec':{'hard':{'requests.memory':'5Gi'}}}";
        assertThat(send(0, "POST", "resourcequotas", quota).statusCode()).isEqualTo(201);
        awaitQuota("'used':{'requests.memory':'0'}");
        assertThat(createPod(0, "{}", "").body()).contains("must specify requests.memory for: a");
        assertThat(createPod(0, "{'requests':{'memory':'6Gi'}}", "?dryRun=All").body())
                .contains("exceeded quota: a, requested: requests.memory=6Gi,"
                        + " used: requests.memory=0, limited: requests.memory=5Gi");

        String gibibyte = "{'requests':{'memory':'1Gi'}}";
        List<Integer> codes;
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<CompletableFuture<Integer>> writes = IntStream.range(0, 30)
                    .mapToObj(i -> CompletableFuture.supplyAsync(
                            () -> createPod(i, gibibyte, "").statusCode(), threads))
                    .toList();
            codes = writes.stream().map(CompletableFuture::join).toList();
        }
        assertThat(codes).containsOnly(201, 403).filteredOn(code -> code == 201).hasSizeLessThanOrEqualTo(5);
        // A write can count twice for a moment, so some space may be left.
        for (int created = Collections.frequency(codes, 201); created < 5; created++) {
            awaitQuota("'used':{'requests.memory':'" + created + "Gi'}");
            assertThat(createPod(30 + created, gibibyte, "").statusCode()).isEqualTo(201);
        }
        awaitQuota("'used':{'requests.memory':'5Gi'}");
        assertThat(createPod(40, gibibyte, "").statusCode()).isEqualTo(403);

        String first = "pods/p" + codes.indexOf(201);
        assertThat(setPhase(first, "Failed")).isEqualTo(200);
        awaitQuota("'used':{'requests.memory':'4Gi'}");
        assertThat(createPod(41, gibibyte, "").statusCode()).isEqualTo(201);
        assertThat(setPhase(first, "Pending"))
                .as("a pod that has ended cannot come back for free")
                .isEqualTo(403);
    }
}
