package io.althing.compatibility.kubernetes.custom;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.compatibility.kubernetes.KubernetesCluster;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.testkit.process.Polling;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/// Writes YAML to the shared cluster with fabric8's client.
final class Manifests {
    private Manifests() {}

    static HasMetadata apply(String yaml) {
        return KubernetesCluster.shared()
                .client()
                .resource(yaml)
                .forceConflicts()
                .serverSideApply();
    }

    /// Defines the kind `Widget` in a group.
    ///
    /// @param rest the `versions` and other fields of the spec, without braces
    static HasMetadata define(String group, String rest) {
        return apply("""
                apiVersion: apiextensions.k8s.io/v1
                kind: CustomResourceDefinition
                metadata: {name: widgets.%s}
                spec: {group: %s, scope: Namespaced, names: {plural: widgets, kind: Widget}, %s}
                """.formatted(group, group, rest.replace("\n", " ")));
    }

    static GenericKubernetesResource widget(String apiVersion, String namespace, String name, String spec) {
        return (GenericKubernetesResource)
                apply("apiVersion: %s\nkind: Widget\nmetadata: {name: %s, namespace: %s}\nspec: %s"
                        .formatted(apiVersion, name, namespace, spec));
    }

    static JsonNode get(String path) {
        return ObjectJson.parse(
                KubernetesCluster.shared().send(0, "GET", path, "").body().getBytes(UTF_8));
    }

    static JsonNode definition(String name) {
        return get("/apis/apiextensions.k8s.io/v1/customresourcedefinitions/" + name);
    }

    static void await(String what, BooleanSupplier condition) {
        Polling.await(what, Duration.ofSeconds(60), condition);
    }
}
