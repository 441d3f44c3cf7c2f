package io.althing.feature.kubernetes.webhook;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.cel.CelException;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.patch.Patches;
import io.althing.feature.kubernetes.resource.ObjectWrite;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.platform.program.ProgramException;
import io.althing.platform.program.Steps;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/// One call of an admission webhook for one write.
///
/// @param requested the resource in the API version of the request
/// @param wanted the resource in the API version that the webhook receives
record AdmissionCall(JsonNode hook, ObjectWrite write, Resource requested, Resource wanted, IgnoredFailures ignored) {
    private static final int TIMEOUT_SECONDS = 10;

    /// Calls the webhook, and returns the object with the webhook's patch applied. The object is
    /// returned unchanged if there is no patch or `mayPatch` is false. The future fails if the
    /// webhook denies the write.
    CompletableFuture<ObjectNode> run(WebhookClient client, ObjectNode object, boolean mayPatch) {
        List<ObjectNode> both = write.old() == null ? List.of(object) : List.of(object, write.old());
        return converted(both, wanted).thenCompose(seen -> {
            ObjectNode request = request(seen);
            if (!meetsConditions(request)) {
                return completedFuture(object);
            }
            String version = "admission.k8s.io/"
                    + WebhookClient.reviewVersion(hook.path("admissionReviewVersions"))
                            .orElse("v1");
            return client.review(
                            hook.path("clientConfig"),
                            version,
                            "AdmissionReview",
                            request,
                            hook.path("timeoutSeconds").asInt(TIMEOUT_SECONDS))
                    .exceptionally(failure -> afterFailure(WebhookClient.causeOf(failure)))
                    .thenCompose(response -> {
                        requireAllowed(response);
                        return mayPatch && !response.path("patch").asText("").isEmpty()
                                ? converted(List.of(patched(seen.getFirst(), response)), requested)
                                        .thenApply(List::getFirst)
                                : completedFuture(object);
                    });
        });
    }

    /// Returns the `AdmissionRequest` without sending it.
    CompletableFuture<ObjectNode> requestFor(ObjectNode object) {
        return converted(write.old() == null ? List.of(object) : List.of(object, write.old()), wanted)
                .thenApply(this::request);
    }

    private CompletableFuture<List<ObjectNode>> converted(List<ObjectNode> objects, Resource target) {
        return !isOfKind() || wanted.type().equals(requested.type())
                ? completedFuture(objects)
                : target.convert(objects, target.type()).toCompletableFuture();
    }

    private String name() {
        return "\"" + hook.path("name").asText() + "\"";
    }

    private boolean ignoresFailures() {
        return hook.path("failurePolicy").asText().equals("Ignore");
    }

    private JsonNode afterFailure(String cause) {
        String message = "failed calling webhook " + name() + ": "
                + (cause.startsWith("Post") ? "failed to call webhook: " : "") + cause;
        if (!ignoresFailures()) {
            throw ApiStatusException.internal(message);
        }
        ignored.add(hook.path("name").asText(), cause);
        return ObjectJson.object().put("allowed", true);
    }

    private void requireAllowed(JsonNode response) {
        response.path("warnings").forEach(each -> write.warnings().accept(each.asText()));
        if (response.path("allowed").asBoolean()) {
            return;
        }
        JsonNode status = response.path("status");
        String why = status.path("message").asText("").isEmpty()
                ? status.path("reason").asText("")
                : status.path("message").asText();
        List<FieldError> causes = ObjectJson.stream(status.at("/details/causes"))
                .map(each -> new FieldError(
                        each.path("reason").asText(),
                        each.path("field").asText(),
                        each.path("message").asText()))
                .toList();
        int code = status.path("code").asInt();
        throw new ApiStatusException(
                        code < 400 || code > 599 ? 400 : code,
                        status.path("reason").asText(""),
                        "admission webhook " + name() + " denied the request"
                                + (why.isEmpty() ? " without explanation" : ": " + why))
                .causedBy(causes);
    }

    private boolean meetsConditions(ObjectNode request) {
        var steps = new Steps("the condition");
        String failure = "";
        for (JsonNode each : hook.path("matchConditions")) {
            String expression = each.path("expression").asText();
            try {
                if (!WebhookConfigurations.condition(expression, steps)
                        .evaluate(Boolean.class, steps, request.path("object"), request.path("oldObject"), request)) {
                    return false;
                }
            } catch (CelException | ProgramException e) {
                failure = "expression '" + expression + "' resulted in error: " + e.getMessage();
            }
        }
        if (!failure.isEmpty() && !ignoresFailures()) {
            throw write.forbidden(failure);
        } else if (!failure.isEmpty()) {
            // Do not log the text of the error, because it can contain values of the object.
            ignored.add(hook.path("name").asText(), "one of its matchConditions has resulted in an error");
        }
        return failure.isEmpty();
    }

    private ObjectNode request(List<ObjectNode> seen) {
        ObjectNode request = ObjectJson.object();
        describe(wanted.type(), seen.getFirst(), request.putObject("kind"), request.putObject("resource"));
        describe(
                requested.type(),
                seen.getFirst(),
                request.putObject("requestKind"),
                request.putObject("requestResource"));
        if (!write.subresource().isEmpty()) {
            request.put("subResource", write.subresource()).put("requestSubResource", write.subresource());
        }
        if (write.type().isNamespaced()) {
            request.put("namespace", write.key().namespace());
        }
        String operation = write.operation().name();
        request.put("name", write.key().name()).put("operation", operation).put("dryRun", write.isDryRun());
        write.user()
                .groups()
                .forEach(request.putObject("userInfo")
                        .put("username", write.user().name())
                        .putArray("groups")::add);
        request.set("object", write.operation() == ObjectWrite.Operation.DELETE ? null : seen.getFirst());
        request.set("oldObject", write.operation() == ObjectWrite.Operation.CREATE ? null : seen.getLast());
        ObjectNode options = request.putObject("options")
                .put("apiVersion", "meta.k8s.io/v1")
                .put("kind", operation.charAt(0) + operation.substring(1).toLowerCase(Locale.ROOT) + "Options");
        if (write.isDryRun()) {
            options.putArray("dryRun").add("All");
        }
        return request;
    }

    private void describe(ApiResource type, JsonNode body, ObjectNode kind, ObjectNode resource) {
        String apiVersion =
                isOfKind() ? type.apiVersion() : body.path("apiVersion").asText();
        int slash = apiVersion.indexOf('/');
        kind.put("group", apiVersion.substring(0, Math.max(0, slash)))
                .put("version", apiVersion.substring(slash + 1))
                .put("kind", body.path("kind").asText());
        resource.put("group", type.group()).put("version", type.version()).put("resource", type.plural());
    }

    /// Returns whether the body of the write has the resource's own kind. It is false for a
    /// `Scale`, a `Binding` or an `Eviction`.
    private boolean isOfKind() {
        return !List.of("scale", "binding", "eviction").contains(write.subresource());
    }

    private ObjectNode patched(ObjectNode object, JsonNode response) {
        try {
            JsonNode patch = ObjectJson.parse(
                    Base64.getDecoder().decode(response.path("patch").asText()));
            if (patch.isEmpty()) {
                return object;
            } else if (write.operation() == ObjectWrite.Operation.DELETE) {
                throw ApiStatusException.badRequest(
                        "it attempted to modify the object, which is not supported for this operation");
            }
            ObjectNode result = Patches.json(object, patch);
            if (!wanted.type().keyOf(result).equals(wanted.type().keyOf(object))
                    || !result.path("apiVersion").equals(object.path("apiVersion"))
                    || !result.path("kind").equals(object.path("kind"))) {
                throw ApiStatusException.badRequest("it changes the kind, the namespace or the name");
            }
            if (isOfKind()) {
                result = wanted.schema().decode(result, _ -> {});
                wanted.setDefaults(result);
            }
            return result;
        } catch (ApiStatusException | IllegalArgumentException e) {
            throw ApiStatusException.internal(
                    "the patch of admission webhook " + name() + " cannot be applied: " + e.getMessage());
        }
    }
}
