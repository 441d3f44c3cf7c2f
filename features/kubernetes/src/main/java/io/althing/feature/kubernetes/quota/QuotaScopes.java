package io.althing.feature.kubernetes.quota;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.PodResources;
import java.util.stream.Stream;

/// Decides whether an object is within the `scopes` and the `scopeSelector` of a ResourceQuota.
final class QuotaScopes {
    private QuotaScopes() {}

    static boolean include(JsonNode quota, ApiResource type, JsonNode object) {
        Stream<JsonNode> named = ObjectJson.stream(quota.at("/spec/scopes"))
                .map(each -> ObjectJson.object().put("scopeName", each.asText()).put("operator", "Exists"));
        return Stream.concat(named, ObjectJson.stream(quota.at("/spec/scopeSelector/matchExpressions")))
                .allMatch(requirement -> matches(requirement, type, object.path("spec")));
    }

    private static boolean matches(JsonNode requirement, ApiResource type, JsonNode spec) {
        String scope = requirement.path("scopeName").asText();
        if (scope.equals("VolumeAttributesClass")) {
            return type.equals(ApiResource.VOLUME_CLAIMS)
                    && hasValue(
                            requirement, spec.path("volumeAttributesClassName").asText(""));
        }
        return type.equals(ApiResource.PODS)
                && switch (scope) {
                    case "Terminating" -> spec.hasNonNull("activeDeadlineSeconds");
                    case "NotTerminating" -> !spec.hasNonNull("activeDeadlineSeconds");
                    case "BestEffort" -> isBestEffort(spec);
                    case "NotBestEffort" -> !isBestEffort(spec);
                    case "PriorityClass" ->
                        hasValue(requirement, spec.path("priorityClassName").asText(""));
                    case "CrossNamespacePodAffinity" ->
                        spec.path("affinity").findValue("namespaces") != null
                                || spec.path("affinity").findValue("namespaceSelector") != null;
                    default -> false;
                };
    }

    private static boolean isBestEffort(JsonNode spec) {
        return Stream.of(PodResources.requests(spec), PodResources.limits(spec))
                .noneMatch(each -> each.containsKey("cpu") || each.containsKey("memory"));
    }

    private static boolean hasValue(JsonNode requirement, String value) {
        boolean isListed = ObjectJson.texts(requirement.path("values")).contains(value);
        return switch (requirement.path("operator").asText()) {
            case "In" -> isListed;
            case "NotIn" -> !isListed;
            case "Exists" -> !value.isEmpty();
            default -> value.isEmpty();
        };
    }
}
