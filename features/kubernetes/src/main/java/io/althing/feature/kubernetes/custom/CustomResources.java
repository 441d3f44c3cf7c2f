package io.althing.feature.kubernetes.custom;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.LocalObjects;
import io.althing.feature.kubernetes.controller.StatusConditions;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.feature.kubernetes.webhook.WebhookClient;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Creates the served [Resource]s from CustomResourceDefinitions.
public final class CustomResources {
    /// The finalizer that keeps a deleted definition until all its objects are gone.
    public static final String CLEANUP_FINALIZER = "customresourcecleanup.apiextensions.k8s.io";

    private final WebhookClient webhooks;
    private final Resource definitions;

    public CustomResources(WebhookClient webhooks, LocalObjects objects) {
        this.webhooks = webhooks;
        this.definitions = new DefinitionResource(objects);
    }

    /// Returns the resource for the kind CustomResourceDefinition itself.
    public Resource definitions() {
        return definitions;
    }

    /// Returns the served versions of a stored definition. Their rules are compiled at their first
    /// use.
    public List<Resource> definedBy(ObjectNode definition) {
        if (!StatusConditions.isTrue(definition.path("status"), "Established")) {
            return List.of();
        }
        Map<String, CustomResource> versions = new LinkedHashMap<>();
        var conversion = new VersionConversion(definition, versions, webhooks);
        List<Resource> served = new ArrayList<>();
        for (JsonNode version : definition.at("/spec/versions")) {
            var resource = new CustomResource(definition, version, conversion);
            versions.put(resource.type().apiVersion(), resource);
            // While a definition is being deleted, serve its storage version, so that its objects can be deleted
            // even if no version is served.
            if (version.path("served").asBoolean()
                    || (Metadata.isDeleting(definition)
                            && version.path("storage").asBoolean())) {
                served.add(resource);
            }
        }
        return served;
    }

    /// Returns a definition's kind in the version in which new objects are stored.
    public static ApiResource storedType(JsonNode definition) {
        return typeOf(
                definition,
                ObjectJson.stream(definition.at("/spec/versions"))
                        .filter(each -> each.path("storage").asBoolean())
                        .findFirst()
                        .orElse(MissingNode.getInstance()));
    }

    static ApiResource typeOf(JsonNode definition, JsonNode version) {
        JsonNode spec = definition.path("spec");
        return new ApiResource(
                spec.path("group").asText(),
                version.path("name").asText(),
                spec.at("/names/plural").asText(),
                definition.at("/status/acceptedNames/kind").asText(),
                spec.path("scope").asText().equals("Namespaced"));
    }
}
