package io.althing.feature.kubernetes.webhook;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.LocalObjects;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.LabelSelector;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.resource.ObjectWrite;
import io.althing.feature.kubernetes.resource.Resource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Decides whether the rules and selectors of a webhook match a write.
final class WebhookRules {
    private WebhookRules() {}

    /// Returns the API version in which a webhook's rules match a write; empty if they do not
    /// match.
    static Optional<Resource> versionFor(JsonNode hook, ObjectWrite write, Resource requested, List<Resource> served) {
        boolean isExact = hook.path("matchPolicy").asText().equals("Exact");
        Stream<Resource> equivalent =
                served.stream().filter(each -> !isExact && each.storedType().equals(requested.storedType()));
        return Stream.concat(Stream.of(requested), equivalent)
                .filter(each ->
                        ObjectJson.stream(hook.path("rules")).anyMatch(rule -> matches(rule, write, each.type())))
                .findFirst();
    }

    private static boolean matches(JsonNode rule, ObjectWrite write, ApiResource type) {
        String scope = rule.path("scope").asText("*");
        return has(rule.path("operations"), write.operation().name())
                && has(rule.path("apiGroups"), type.group())
                && has(rule.path("apiVersions"), type.version())
                && (scope.equals("*") || scope.equals("Namespaced") == type.isNamespaced())
                && ObjectJson.stream(rule.path("resources"))
                        .map(each -> (each.asText() + "/").split("/", -1))
                        .anyMatch(parts -> is(parts[0], type.plural()) && is(parts[1], write.subresource()));
    }

    private static boolean has(JsonNode patterns, String value) {
        return ObjectJson.stream(patterns).anyMatch(each -> is(each.asText(), value));
    }

    private static boolean is(String pattern, String value) {
        return pattern.equals("*") || pattern.equals(value);
    }

    static boolean selects(JsonNode hook, ObjectWrite write, ObjectNode object, LocalObjects objects) {
        LabelSelector ofObjects = LabelSelector.of(hook.path("objectSelector"));
        LabelSelector ofNamespaces = LabelSelector.of(hook.path("namespaceSelector"));
        if (!ofObjects.selects(object) && (write.old() == null || !ofObjects.selects(write.old()))) {
            return false;
        } else if (write.type().equals(ApiResource.NAMESPACES)) {
            return ofNamespaces.selects(object);
        }
        // Treat a namespace that this member does not know yet as selected, so that no write bypasses the webhook.
        return !write.type().isNamespaced()
                || ofNamespaces.requirements().isEmpty()
                || objects.find(ApiResource.NAMESPACES, "", write.key().namespace())
                        .map(ofNamespaces::selects)
                        .orElse(true);
    }
}
