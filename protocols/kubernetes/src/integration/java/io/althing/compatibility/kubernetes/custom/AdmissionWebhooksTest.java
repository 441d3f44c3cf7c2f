package io.althing.compatibility.kubernetes.custom;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.compatibility.kubernetes.KubernetesCluster;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class AdmissionWebhooksTest {
    private final KubernetesCluster cluster = KubernetesCluster.shared();
    private final String namespace = cluster.newNamespace();
    private final WebhookServer server;
    private final List<HasMetadata> configurations = new ArrayList<>();

    AdmissionWebhooksTest() throws Exception {
        server = new WebhookServer("hooks." + namespace + ".svc");
    }

    @AfterEach
    void stop() {
        configurations.forEach(each -> cluster.client().resource(each).delete());
        server.close();
    }

    /// Adds or replaces a webhook for the labelled ConfigMaps of this test's namespace.
    private void configure(String kind, String name, String clientConfig, String more) {
        configurations.add(Manifests.apply("""
                apiVersion: admissionregistration.k8s.io/v1
                kind: %sWebhookConfiguration
                metadata: {name: %s-%s}
                webhooks:
                - name: %s.example.com
                  clientConfig: %s
                  sideEffects: None
                  admissionReviewVersions: [v1]
                  namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %s}}
                  objectSelector: {matchLabels: {checked: 'yes'}}
                  rules: [{operations: ['*'], apiGroups: [''], apiVersions: [v1], resources: [configmaps]}]
                  %s
                """.formatted(kind, namespace, name, name, clientConfig, namespace, more)));
    }

    private Resource<ConfigMap> configMap(String inNamespace, String name) {
        return cluster.client()
                .resource(new ConfigMapBuilder()
                        .withNewMetadata()
                        .withNamespace(inNamespace)
                        .withName(name)
                        .addToLabels("checked", "yes")
                        .endMetadata()
                        .addToData("trace", "")
                        .build());
    }

    private String failure() {
        return cluster.send(
                        0,
                        "POST",
                        "/api/v1/namespaces/" + namespace + "/configmaps?dryRun=All",
                        "{\"metadata\":{\"name\":\"a\",\"labels\":{\"checked\":\"yes\"}}}")
                .body()
                .replace("\\\"", "\"");
    }

    private String appending(String letter) {
        return server.serve("/" + letter, (request, response) -> {
            String patch = "[{\"op\":\"add\",\"path\":\"/data/trace\",\"value\":\""
                    + request.at("/object/data/trace").asText() + letter + "\"}]";
            response.put("patchType", "JSONPatch").put("patch", patch.getBytes(UTF_8));
        });
    }

    @Test
    void mutatingWebhooksRunInOrderAndAgainIfTheyAskForIt() {
        configure("Mutating", "a", appending("a"), "reinvocationPolicy: IfNeeded");
        configure(
                "Mutating",
                "b",
                appending("b"),
                "matchConditions: [{name: long, expression: size(object.metadata.name) > 1}]");
        assertThat(configMap(namespace, "both").create().getData()).containsEntry("trace", "aba");
        assertThat(configMap(namespace, "x").create().getData()).containsEntry("trace", "a");
        assertThat(configMap(cluster.newNamespace(), "elsewhere").create().getData())
                .containsEntry("trace", "");
    }

    @Test
    void aValidatingWebhookSeesTheRequestWarnsAndDenies() {
        List<JsonNode> requests = new CopyOnWriteArrayList<>();
        configure(
                "Validating",
                "guard",
                server.serve("/guard", (request, response) -> {
                    requests.add(request);
                    response.putArray("warnings").add("think twice");
                    response.put("allowed", !request.path("operation").asText().equals("DELETE"))
                            .putObject("status")
                            .put("code", 403)
                            .put("message", "it is needed");
                }),
                "");
        var dryRun = cluster.send(
                0,
                "POST",
                "/api/v1/namespaces/" + namespace + "/configmaps?dryRun=All",
                "{\"metadata\":{\"name\":\"a\",\"labels\":{\"checked\":\"yes\"}}}");
        assertThat(dryRun.headers().allValues("Warning")).containsExactly("299 - \"think twice\"");
        assertThat(requests.getLast().path("dryRun").asBoolean()).isTrue();
        configMap(namespace, "a").create();
        assertThatThrownBy(() -> configMap(namespace, "a").delete())
                .isInstanceOfSatisfying(KubernetesClientException.class, e -> {
                    assertThat(e.getCode()).isEqualTo(403);
                    assertThat(e.getStatus().getMessage())
                            .isEqualTo("admission webhook \"guard.example.com\" denied the request: it is needed");
                });
        assertThat(requests.getLast().path("object").isNull()).isTrue();
        assertThat(requests.getLast().at("/oldObject/metadata/name").asText()).isEqualTo("a");
    }

    @Test
    void aServiceIsCalledAtItsReadyEndpoint() {
        appending("s");
        configure(
                "Mutating",
                "a",
                "{caBundle: %s, service: {namespace: %s, name: hooks, path: /s}}".formatted(server.caBundle, namespace),
                "");
        assertThat(failure()).contains("service \"hooks\" not found");
        Manifests.apply(
                "apiVersion: v1\nkind: Service\nmetadata: {name: hooks, namespace: %s}\nspec: {ports: [{port: 443}]}"
                        .formatted(namespace));
        String slice = """
                apiVersion: discovery.k8s.io/v1
                kind: EndpointSlice
                metadata: {name: hooks, namespace: %s, labels: {kubernetes.io/service-name: hooks}}
                addressType: IPv4
                ports: [{port: %d}]
                endpoints: [{addresses: [127.0.0.1], conditions: {ready: %s}}]
                """;
        Manifests.apply(slice.formatted(namespace, server.port(), false));
        assertThat(failure()).contains("no endpoints available for service \"hooks\"");
        Manifests.apply(slice.formatted(namespace, server.port(), true));
        assertThat(configMap(namespace, "a").create().getData()).containsEntry("trace", "s");
    }

    @Test
    void aFailingWebhookIsNamedWithItsCauseUnlessItsFailuresAreIgnored() throws Exception {
        var released = new CompletableFuture<Void>();
        configure("Validating", "a", server.serve("/slow", (_, _) -> released.join()), "timeoutSeconds: 1");
        assertThat(failure())
                .contains("Internal error occurred: failed calling webhook \"a.example.com\": "
                        + "failed to call webhook: Post \"https://127.0.0.1:" + server.port()
                        + "/slow?timeout=1s\": context deadline exceeded");
        released.complete(null);
        configure(
                "Validating",
                "a",
                server.serve("/large", (_, response) -> response.put("filler", "x".repeat(9 << 20))),
                "");
        assertThat(failure()).contains("the response is larger than");
        configure("Validating", "a", server.serve("/other", (_, response) -> response.put("uid", "other")), "");
        assertThat(failure()).contains("expected response.uid");
        configure(
                "Validating",
                "a",
                "{url: 'https://localhost:%d/other', caBundle: %s}".formatted(server.port(), server.caBundle),
                "");
        assertThat(failure()).contains("tls: ", "localhost");
        try (var stranger = new WebhookServer("stranger")) {
            configure(
                    "Validating",
                    "a",
                    stranger.serve("/", (_, _) -> {}).replace(stranger.caBundle, server.caBundle),
                    "");
            assertThat(failure()).contains("certificate signed by unknown authority");
        }
        configure("Validating", "a", "{url: 'https://169.254.169.254/'}", "");
        assertThat(failure()).contains("may not connect to 169.254.169.254", "--webhook-networks");
        configure("Validating", "a", "{url: 'https://127.0.0.1:1/'}", "");
        assertThat(failure()).contains("dial tcp 127.0.0.1:1: connect: connection refused");
        configure("Validating", "a", "{url: 'https://127.0.0.1:1/'}", "failurePolicy: Ignore");
        assertThat(configMap(namespace, "a").create()).isNotNull();
        try (var metrics =
                cluster.members().endpoint(0).resolve("/metrics").toURL().openStream()) {
            assertThat(new String(metrics.readAllBytes(), UTF_8))
                    .containsPattern("\nalthing_kubernetes_ignored_webhook_failures_total [1-9]");
        }
    }

    @Test
    void aWebhookThatCannotBeCalledIsRefused() {
        assertThatThrownBy(() -> configure(
                        "Validating",
                        "a",
                        "{url: 'http://example.com'}",
                        "matchConditions: [{name: c, expression: authorizer.allowed()}]"))
                .hasMessageContainingAll(
                        "'https' is the only allowed URL scheme", "undeclared reference to 'authorizer'");
    }
}
