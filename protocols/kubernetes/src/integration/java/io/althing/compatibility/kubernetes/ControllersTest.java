package io.althing.compatibility.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.testkit.process.Polling;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The controllers, as kubectl shows them.
@Tag("extended")
class ControllersTest {
    private final KubernetesCluster cluster = KubernetesCluster.shared();
    private final String namespace = cluster.newNamespace();
    private final Kubectl kubectl = cluster.kubectl().in(namespace);
    private final PretendedNodes statuses = new PretendedNodes(cluster, namespace, false);

    @AfterEach
    void stop() {
        statuses.close();
        cluster.send(0, "DELETE", "/api/v1/namespaces/" + namespace, "");
    }

    /// Returns a field of each object.
    private List<String> fields(String api, String plural, String pointer) {
        String list = cluster.send(0, "GET", api + "/namespaces/" + namespace + "/" + plural, "")
                .body();
        return ObjectJson.stream(
                        ObjectJson.parse(list.getBytes(StandardCharsets.UTF_8)).path("items"))
                .map(item -> item.at(pointer).asText())
                .toList();
    }

    private List<String> images() {
        return fields("/api/v1", "pods", "/spec/containers/0/image");
    }

    private static void await(String what, BooleanSupplier condition) {
        Polling.await(what, Duration.ofSeconds(60), condition);
    }

    /// No scheduler has this name, so the nodes of other tests get none of these pods.
    private static String template(String name, String restartPolicy) {
        return ("template: {metadata: {labels: {app: %s}}, spec: {schedulerName: none, restartPolicy: %s,"
                        + " containers: [{name: main, image: v1, command: [run]}]}}")
                .formatted(name, restartPolicy);
    }

    private void create(String apiVersion, String kind, String name, String spec) {
        kubectl.input("---\n{apiVersion: %s, kind: %s, metadata: {name: %s}, spec: {%s}}"
                        .formatted(apiVersion, kind, name, spec))
                .ok("create -f -");
    }

    private void deploy() {
        create(
                "apps/v1",
                "Deployment",
                "web",
                "replicas: 3, selector: {matchLabels: {app: web}}, " + template("web", "Always"));
        assertThat(kubectl.ok("rollout status deployment/web")).endsWith("deployment \"web\" successfully rolled out");
    }

    @Test
    void aRolloutThatFailsIsUndone() {
        deploy();
        kubectl.ok("expose deployment/web --port=80 --cluster-ip=None");
        kubectl.ok("patch deployment/web -p", """
                {"metadata":{"annotations":{"kubernetes.io/change-cause":"a mistake"}},
                "spec":{"progressDeadlineSeconds":1,
                "template":{"spec":{"containers":[{"name":"main","image":"broken"}]}}}}""");
        assertThat(kubectl.run("rollout status deployment/web").failed()).contains("exceeded its progress deadline");
        assertThat(images()).containsExactlyInAnyOrder("v1", "v1", "v1", "broken");

        kubectl.ok("patch deployment/web -p", "{\"spec\":{\"progressDeadlineSeconds\":600}}");
        kubectl.ok("rollout undo deployment/web");
        kubectl.ok("rollout status deployment/web");
        assertThat(images()).containsExactly("v1", "v1", "v1");
        assertThat(kubectl.ok("rollout history deployment/web")).containsPattern("2 +a mistake\n3 +<none>");

        List<String> before = fields("/api/v1", "pods", "/metadata/name");
        kubectl.ok("rollout restart deployment/web");
        kubectl.ok("rollout status deployment/web");
        assertThat(fields("/api/v1", "pods", "/metadata/name")).hasSize(3).doesNotContainAnyElementsOf(before);
        await(
                "three ready endpoints",
                () -> fields("/apis/discovery.k8s.io/v1", "endpointslices", "/endpoints/2/conditions/ready")
                        .equals(List.of("true")));
        assertThat(kubectl.ok("describe deployment/web"))
                .containsPattern("ScalingReplicaSet .* Scaled up replica set web-\\w+ from 0 to 3");
    }

    @Test
    void theThreeCascades() {
        deploy();
        List<String> pods = fields("/api/v1", "pods", "/metadata/name");
        kubectl.ok("delete deployment/web --cascade=orphan");
        assertThat(fields("/apis/apps/v1", "replicasets", "/metadata/ownerReferences/0/name"))
                .containsExactly("");
        deploy();
        assertThat(fields("/api/v1", "pods", "/metadata/name")).as("adopted").isEqualTo(pods);
        kubectl.ok("delete deployment/web --cascade=foreground");
        assertThat(images()).isEmpty();
        deploy();
        kubectl.ok("delete deployment/web --cascade=background");
        await("no pods", () -> images().isEmpty());
    }

    @Test
    void aCycleOfOwnersIsDeletedInTheForeground() {
        String secrets = "/api/v1/namespaces/" + namespace + "/secrets";
        List<String> names = List.of("a", "b", "c");
        names.forEach(name -> cluster.send(0, "POST", secrets, "{\"metadata\":{\"name\":\"" + name + "\"}}"));
        List<String> uids = fields("/api/v1", "secrets", "/metadata/uid");
        for (int i = 0; i < names.size(); i++) {
            String patch = """
                    {"metadata":{"ownerReferences":[{"apiVersion":"v1","kind":"Secret",
                    "name":"%s","uid":"%s","blockOwnerDeletion":true}]}}""";
            cluster.send(
                    0,
                    "PATCH",
                    secrets + "/" + names.get((i + 1) % names.size()),
                    patch.formatted(names.get(i), uids.get(i)),
                    "Content-Type",
                    "application/merge-patch+json");
        }
        cluster.send(0, "DELETE", secrets + "/a?propagationPolicy=Foreground", "");
        await("no secrets", () -> fields("/api/v1", "secrets", "/metadata/name").isEmpty());
    }

    @Test
    void aJobCompletesAndExpires() {
        create(
                "batch/v1",
                "Job",
                "work",
                "completions: 5, parallelism: 2, completionMode: Indexed, " + template("work", "Never"));
        kubectl.ok("wait job/work --for=condition=Complete --timeout=60s");
        assertThat(fields("/apis/batch/v1", "jobs", "/status/completedIndexes")).containsExactly("0-4");
        assertThat(images()).hasSize(5);
        kubectl.ok("patch job/work -p", "{\"spec\":{\"ttlSecondsAfterFinished\":0}}");
        await("no pods", () -> images().isEmpty());
    }

    @Test
    void aNamespaceSaysWhatKeepsItFromBeingDeleted() {
        await(
                "the certificate",
                () -> fields("/api/v1", "configmaps", "/data/ca.crt").toString().contains("BEGIN CERTIFICATE"));
        await(
                "the account",
                () -> fields("/api/v1", "serviceaccounts", "/metadata/name").contains("default"));
        kubectl.input("---\n{apiVersion: v1, kind: Secret, metadata: {name: held, finalizers: [example.com/hold]}}")
                .ok("create -f -");
        kubectl.ok("delete namespace --wait=false", namespace);
        await(
                "the condition",
                () -> cluster.send(0, "GET", "/api/v1/namespaces/" + namespace, "")
                        .body()
                        .contains("example.com/hold in 1 resource instances"));
        kubectl.ok("patch secret/held --type=merge -p", "{\"metadata\":{\"finalizers\":null}}");
        kubectl.ok("wait namespace --for=delete --timeout=60s", namespace);
    }

    @Test
    void aPodThatIsRefusedShowsInTheDeployment() {
        create(
                "apps/v1",
                "Deployment",
                "web",
                "selector: {matchLabels: {app: web}}, " + template("web", "Always, priorityClassName: absent"));
        kubectl.ok("wait deployment/web --for=condition=ReplicaFailure --timeout=60s");
        await(
                "a counted event",
                () -> fields("/api/v1", "events", "/count").stream().anyMatch(count -> Integer.parseInt(count) > 2));
        assertThat(fields("/api/v1", "events", "/reason"))
                .containsExactlyInAnyOrder("ScalingReplicaSet", "FailedCreate");
    }
}
