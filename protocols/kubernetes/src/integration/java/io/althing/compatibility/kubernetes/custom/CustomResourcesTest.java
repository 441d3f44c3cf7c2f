package io.althing.compatibility.kubernetes.custom;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.compatibility.kubernetes.Kubectl;
import io.althing.compatibility.kubernetes.KubernetesCluster;
import io.fabric8.kubernetes.api.model.StatusCause;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class CustomResourcesTest {
    private static final String OPEN =
            "served: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}";
    private static final String STRICT = """
            versions: [{name: v1, served: true, storage: true, deprecated: true,
              subresources: {status: {}, scale: {specReplicasPath: .spec.size, statusReplicasPath: .status.size}},
              additionalPrinterColumns: [{name: Size, type: integer, jsonPath: .spec.size}],
              selectableFields: [{jsonPath: .spec.colour}],
              schema: {openAPIV3Schema: {type: object, properties: {
                status: {type: object, default: {size: 0}, properties: {size: {type: integer}}},
                spec: {type: object,
                x-kubernetes-validations: [{rule: self.colour == oldSelf.colour, message: colour is immutable}],
                properties: {size: {type: integer, minimum: 1, default: 2}, %s
                  colour: {type: string, pattern: '^[a-z]+$'}}}}}}}]""";

    private final KubernetesCluster cluster = KubernetesCluster.shared();
    private final String namespace = cluster.newNamespace();
    private final String group = namespace + ".example.com";

    private String widgets(String version) {
        return "/apis/" + group + "/" + version + "/namespaces/" + namespace + "/widgets";
    }

    @Test
    void kubectlShowsColumnsSelectsScalesAndIsWarned() {
        Kubectl kubectl = cluster.kubectl().in(namespace);
        Manifests.define(group, STRICT.formatted(""));
        Manifests.widget(group + "/v1", namespace, "a", "{colour: red}");
        Manifests.widget(group + "/v1", namespace, "b", "{colour: blue}");
        kubectl.ok("scale --replicas=5 widgets." + group + "/a");
        var listed = kubectl.run("get --field-selector=spec.colour=red widgets." + group);
        assertThat(listed.ok()).matches("NAME +SIZE\na +5");
        assertThat(listed.err()).contains("Warning: " + group + "/v1 Widget is deprecated");
    }

    @Test
    void anObjectIsPrunedDefaultedAndRefusedWithAllCauses() {
        Manifests.define(group, STRICT.formatted(""));
        cluster.send(
                0, "POST", widgets("v1"), "{\"metadata\":{\"name\":\"a\"},\"spec\":{\"colour\":\"red\",\"other\":1}}");
        assertThat(Manifests.get(widgets("v1") + "/a").path("spec")).hasToString("{\"colour\":\"red\",\"size\":2}");
        assertThat(Manifests.get(widgets("v1") + "/a").path("status")).hasToString("{\"size\":0}");
        assertThatThrownBy(() -> Manifests.widget(group + "/v1", namespace, "a", "{colour: Red, size: 0}"))
                .hasMessageContaining("colour is immutable")
                .isInstanceOfSatisfying(
                        KubernetesClientException.class,
                        e -> assertThat(e.getStatus().getDetails().getCauses())
                                .extracting(StatusCause::getField)
                                .containsExactlyInAnyOrder("spec", "spec.colour", "spec.size"));

        Manifests.define(group, STRICT.formatted("shape: {type: string, default: round},"));
        assertThat(Manifests.get(widgets("v1")).at("/items/0/spec/shape").asText())
                .isEqualTo("round");
    }

    @Test
    void aDefinitionIsDeletedAfterItsObjectsAndThenItsNamesAreFree() {
        var definition = Manifests.define(group, "versions: [{name: v1, storage: true, " + OPEN + "}]");
        Manifests.apply(("apiVersion: apiextensions.k8s.io/v1\nkind: "
                        + "CustomResourceDefinition\nmetadata: {name: others.%s}\nspec: {group: "
                        + "%s, scope: Cluster, names: {plural: others, kind: Widget}, versions: "
                        + "[{name: v2, storage: true, %s}]}")
                .formatted(group, group, OPEN));
        assertThat(Manifests.definition("others." + group).path("status").toString())
                .contains("is already in use", "NotAccepted");
        cluster.send(
                0, "POST", widgets("v1"), "{\"metadata\":{\"name\":\"held\",\"finalizers\":[\"example.com/hold\"]}}");
        cluster.send(0, "POST", widgets("v1"), "{\"metadata\":{\"name\":\"free\"}}");

        cluster.client().resource(definition).delete();
        Manifests.await(
                "the reason",
                () -> Manifests.definition("widgets." + group)
                        .toString()
                        .contains("wait for their finalizers, such as " + namespace + "/held"));
        assertThat(Manifests.get(widgets("v1")).path("items")).hasSize(1);
        assertThat(cluster.send(0, "POST", widgets("v1"), "{\"metadata\":{\"name\":\"late\"}}")
                        .body())
                .contains("is terminating");

        cluster.send(
                0,
                "PATCH",
                widgets("v1") + "/held",
                "{\"metadata\":{\"finalizers\":null}}",
                "Content-Type",
                "application/merge-patch+json");
        Manifests.await(
                "the other kind",
                () -> Manifests.get("/apis/" + group + "/v2/others").has("items"));
        assertThat(Manifests.definition("widgets." + group).path("code").asInt())
                .isEqualTo(404);
    }

    @Test
    void aMigrationThatWouldDropAFieldStopsUntilTheFieldIsGone() {
        String version = "{name: %s, served: true, storage: %s, schema: {openAPIV3Schema: {type: object, properties:"
                + " {spec: {type: object, properties: {%s size: {type: integer}}}}}}}";
        String old = "old: {type: string},";
        Manifests.define(group, "versions: [" + version.formatted("v1", true, old) + "]");
        Manifests.widget(group + "/v1", namespace, "a", "{size: 1, old: precious}");
        Manifests.widget(group + "/v1", namespace, "b", "{size: 2}");

        Manifests.define(
                group,
                "versions: [" + version.formatted("v1", false, old) + ", " + version.formatted("v2", true, "") + "]");
        Manifests.await("the end or the stop", () -> migration().matches(".*(2 of 2|1 of 2.*WouldLoseData).*"));

        assertThat(Manifests.get(widgets("v1") + "/a").at("/spec/old").asText()).isEqualTo("precious");
        assertThat(migration()).contains(namespace + "/a", "spec.old").doesNotContain("precious");

        Manifests.widget(group + "/v1", namespace, "a", "{size: 1}");
        Manifests.await("the migration", () -> migration().contains("Succeeded"));
    }

    private String migration() {
        JsonNode conditions = Manifests.definition("widgets." + group).at("/status/conditions");
        return conditions.findValuesAsText("message") + " " + conditions.findValuesAsText("reason");
    }

    @Test
    void aWebhookConvertsAndStoredObjectsMigrate() throws Exception {
        var isBroken = new AtomicBoolean();
        try (var server = new WebhookServer("unused")) {
            String config = server.serve("/convert", (request, response) -> {
                String target = request.path("desiredAPIVersion").asText();
                response.putObject("result")
                        .put("status", isBroken.get() ? "Failure" : "Success")
                        .put("message", "out of order");
                for (JsonNode each : request.path("objects")) {
                    ObjectNode object = ((ObjectNode) each).put("apiVersion", target);
                    JsonNode size = object.path("spec").elements().next();
                    object.putObject("spec").set(target.endsWith("v2") ? "replicas" : "size", size);
                    response.withArrayProperty("convertedObjects").add(object);
                }
            });
            String versions = "versions: [{name: v1, storage: %s, " + OPEN + "}, {name: v2, storage: %s, " + OPEN
                    + "}], conversion: {strategy: Webhook, webhook: {conversionReviewVersions: [v1], clientConfig: "
                    + config + "}}";
            Manifests.define(group, versions.formatted(true, false));
            for (int i = 0; i < 60; i++) {
                cluster.send(
                        0,
                        "POST",
                        widgets("v1"),
                        "{\"metadata\":{\"name\":\"w" + i + "\"},\"spec\":{\"size\":" + i + "}}");
            }
            Manifests.widget(group + "/v2", namespace, "new", "{replicas: 7}");
            assertThat(Manifests.get(widgets("v1") + "/new").at("/spec/size").asInt())
                    .isEqualTo(7);
            assertThat(Manifests.get(widgets("v2")).at("/items/2/spec/replicas").asInt())
                    .isEqualTo(1);

            isBroken.set(true);
            assertThat(Manifests.get(widgets("v2")).path("message").asText())
                    .endsWith("conversion webhook for " + group + "/v1, Kind=Widget failed: out of order");
            Manifests.define(group, versions.formatted(false, true));
            Manifests.await(
                    "the failure",
                    () -> Manifests.definition("widgets." + group)
                            .toString()
                            .matches(".*0 of 61 objects are stored as v2; .*out of order.*"));
            String onlyNew = "versions: [{name: v2, storage: true, " + OPEN + "}]";
            assertThatThrownBy(() -> Manifests.define(group, onlyNew)).hasMessageContaining("status.storedVersions[0]");

            isBroken.set(false);
            // A change of the definition ends the wait for the next attempt.
            Manifests.define(group, versions.formatted(false, true).replace("/convert", "/convert/again"));
            Manifests.await(
                    "the migration",
                    () -> Manifests.definition("widgets." + group)
                            .at("/status/storedVersions")
                            .toString()
                            .equals("[\"v2\"]"));
            Manifests.define(group, onlyNew);
        }
        assertThat(Manifests.get(widgets("v2")).findValues("replicas")).hasSize(61);
    }
}
