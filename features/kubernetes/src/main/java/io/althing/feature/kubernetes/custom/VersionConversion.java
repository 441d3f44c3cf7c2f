package io.althing.feature.kubernetes.custom;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.webhook.WebhookClient;
import io.althing.feature.kubernetes.webhook.WebhookConfigurations;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/// Converts the objects of one CustomResourceDefinition between its versions.
///
/// @param versions all versions by their `apiVersion`, including those that are not served
record VersionConversion(ObjectNode definition, Map<String, CustomResource> versions, WebhookClient webhooks) {
    CompletableFuture<List<ObjectNode>> convert(List<ObjectNode> objects, String target) {
        List<ObjectNode> all = objects.stream().map(this::conformed).toList();
        List<ObjectNode> others =
                all.stream().filter(each -> !apiVersion(each).equals(target)).toList();
        if (others.isEmpty()) {
            return completedFuture(all);
        }
        boolean hasWebhook = definition.at("/spec/conversion/strategy").asText().equals("Webhook");
        return (hasWebhook ? call(others, target) : completedFuture(others)).thenApply(converted -> {
            Iterator<ObjectNode> next = converted.iterator();
            return all.stream()
                    .map(each -> apiVersion(each).equals(target)
                            ? each
                            : conformed(next.next().put("apiVersion", target)))
                    .toList();
        });
    }

    private static String apiVersion(JsonNode object) {
        return object.path("apiVersion").asText();
    }

    /// Returns a copy of an object without unknown fields, and with the defaults of its version.
    private ObjectNode conformed(ObjectNode object) {
        CustomResource version = versions.get(apiVersion(object));
        if (version == null) {
            return object.deepCopy();
        }
        ObjectNode copy = version.schema().decode(object, _ -> {});
        version.setDefaults(copy);
        return copy;
    }

    private CompletableFuture<List<ObjectNode>> call(List<ObjectNode> objects, String target) {
        JsonNode webhook = definition.at("/spec/conversion/webhook");
        ObjectNode request = ObjectJson.object().put("desiredAPIVersion", target);
        request.putArray("objects").addAll(objects);
        String reviewVersion = "apiextensions.k8s.io/"
                + WebhookClient.reviewVersion(webhook.path("conversionReviewVersions"))
                        .orElse("v1");
        return webhooks.review(
                        webhook.path("clientConfig"),
                        reviewVersion,
                        "ConversionReview",
                        request,
                        WebhookConfigurations.TIMEOUT_SECONDS_MAX)
                .thenApply(response -> {
                    JsonNode converted = response.path("convertedObjects");
                    if (!response.at("/result/status").asText().equals("Success")) {
                        throw WebhookClient.failed(
                                response.at("/result/message").asText("response.result.status was not 'Success'"));
                    } else if (converted.size() != objects.size()) {
                        throw WebhookClient.failed(
                                "returned " + converted.size() + " objects, expected " + objects.size());
                    }
                    return IntStream.range(0, objects.size())
                            .mapToObj(i -> checked(objects.get(i), converted.path(i), target))
                            .toList();
                })
                .exceptionally(failure -> {
                    ObjectNode first = objects.getFirst();
                    throw ApiStatusException.internal("conversion webhook for " + apiVersion(first) + ", Kind="
                            + first.path("kind").asText() + " failed: " + WebhookClient.causeOf(failure));
                });
    }

    /// Validates an object that the webhook has converted, and restores its original metadata. A
    /// webhook may change only the labels and annotations of the metadata.
    private static ObjectNode checked(ObjectNode original, JsonNode converted, String target) {
        if (!(converted instanceof ObjectNode result) || !apiVersion(result).equals(target)) {
            throw WebhookClient.failed("returned an object that does not have the apiVersion " + target);
        }
        for (String field : List.of("/kind", "/metadata/name", "/metadata/namespace", "/metadata/uid")) {
            if (!original.at(field).asText().equals(result.at(field).asText())) {
                throw WebhookClient.failed(
                        "returned an object with another " + field.substring(1).replace('/', '.'));
            }
        }
        ObjectNode metadata = original.path("metadata").deepCopy();
        for (String field : List.of("labels", "annotations")) {
            JsonNode texts = result.path("metadata").path(field);
            if (texts.isEmpty()) {
                metadata.remove(field);
            } else if (texts.isObject() && ObjectJson.stream(texts).allMatch(JsonNode::isTextual)) {
                metadata.set(field, texts);
            } else {
                throw WebhookClient.failed("returned " + field + " that are not a map of strings");
            }
        }
        return result.set("metadata", metadata);
    }
}
