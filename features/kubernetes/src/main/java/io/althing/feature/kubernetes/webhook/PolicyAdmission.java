package io.althing.feature.kubernetes.webhook;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.admission.ViolationLog;
import io.althing.feature.kubernetes.api.LocalObjects;
import io.althing.feature.kubernetes.builtin.field.ObjectField;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.resource.Admission;
import io.althing.feature.kubernetes.resource.ObjectWrite;
import io.althing.feature.kubernetes.resource.Resource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Enforces each ValidatingAdmissionPolicy that has a binding. A policy selects writes, and sees
/// them, in the same way as a validating webhook.
public record PolicyAdmission(LocalObjects objects, ViolationLog log) implements Admission {
    private static final ApiResource POLICIES = new ApiResource(
            WebhookConfigurations.GROUP, "v1", "validatingadmissionpolicies", "ValidatingAdmissionPolicy", false);
    private static final ApiResource BINDINGS = new ApiResource(
            WebhookConfigurations.GROUP,
            "v1",
            "validatingadmissionpolicybindings",
            "ValidatingAdmissionPolicyBinding",
            false);
    private static final Map<String, Integer> CODES =
            Map.of("Unauthorized", 401, "Forbidden", 403, "RequestEntityTooLarge", 413);

    @Override
    public CompletionStage<?> validate(ObjectWrite write, ObjectNode object) {
        CompletableFuture<?> last = CompletableFuture.completedFuture(object);
        // Policies and bindings are not subject to policies, so that a policy cannot prevent its own removal.
        if (write.type().equals(POLICIES) || write.type().equals(BINDINGS)) {
            List<FieldError> errors =
                    write.type().equals(POLICIES) ? PolicyExpressions.errors(object) : bindingErrors(object);
            if (!errors.isEmpty() && write.operation() != ObjectWrite.Operation.DELETE) {
                throw ApiStatusException.invalid(write.type(), write.key().name(), errors);
            }
            return last;
        }
        for (ObjectNode binding : objects.list(BINDINGS, "")) {
            if (objects.find(POLICIES, "", binding.at("/spec/policyName").asText())
                            .orElse(null)
                    instanceof ObjectNode policy) {
                last = last.thenCompose(_ -> enforce(policy, binding, write, object));
            }
        }
        return last;
    }

    private static List<FieldError> bindingErrors(JsonNode binding) {
        ObjectField spec = ObjectField.root(binding, null).get("spec");
        spec.get("policyName").require();
        spec.get("validationActions").require();
        spec.get("validationActions").items().forEach(each -> each.oneOf("Audit", "Deny", "Warn"));
        return spec.errors();
    }

    private CompletableFuture<?> enforce(ObjectNode policy, ObjectNode binding, ObjectWrite write, ObjectNode object) {
        Resource requested = objects.resources().stream()
                .filter(each -> each.type().equals(write.type()))
                .findFirst()
                .orElseThrow(() ->
                        ApiStatusException.notFound(write.type(), write.key().name()));
        Optional<Resource> wanted = match(policy.at("/spec/matchConstraints"), write, object, requested);
        if (wanted.isEmpty()
                || match(binding.at("/spec/matchResources"), write, object, requested)
                        .isEmpty()) {
            return CompletableFuture.completedFuture(object);
        }
        JsonNode namespace = objects.find(
                        ApiResource.NAMESPACES, "", write.key().namespace())
                .map(JsonNode.class::cast)
                .orElse(MissingNode.getInstance());
        String source = "ValidatingAdmissionPolicy '" + Metadata.name(policy) + "' with binding '"
                + Metadata.name(binding) + "'";
        List<String> actions = ObjectJson.texts(binding.at("/spec/validationActions"));
        return new AdmissionCall(policy, write, requested, wanted.get(), new IgnoredFailures())
                .requestFor(object)
                .thenAccept(request -> PolicyExpressions.failures(policy.path("spec"), request, namespace)
                        .forEach(failure -> act(actions, source, failure, write)));
    }

    private void act(List<String> actions, String source, PolicyExpressions.Failure failure, ObjectWrite write) {
        if (actions.contains("Audit")) {
            // Do not log the failure's message, because it can contain values of the object.
            log.add(write, source);
        }
        if (actions.contains("Warn")) {
            write.warnings().accept("Validation failed for " + source + ": " + failure.message());
        }
        if (actions.contains("Deny")) {
            String message = source + " denied request: " + failure.message();
            // Repeat the message as a cause, because kubectl prints only the causes of an error with the reason
            // Invalid.
            throw new ApiStatusException(
                            CODES.getOrDefault(failure.reason(), 422),
                            failure.reason(),
                            write.type().qualifiedPlural() + " \"" + write.key().name() + "\" is forbidden: " + message)
                    .causedBy(List.of(new FieldError("", "", message)));
        }
    }

    /// Returns the API version in which a `MatchResources` selects the write; empty if it does not
    /// select the write. Without rules, it selects all kinds.
    private Optional<Resource> match(JsonNode match, ObjectWrite write, ObjectNode object, Resource requested) {
        if (versionFor(match, "excludeResourceRules", write, requested).isPresent()) {
            return Optional.empty();
        }
        return (match.path("resourceRules").isEmpty()
                        ? Optional.of(requested)
                        : versionFor(match, "resourceRules", write, requested))
                .filter(_ -> WebhookRules.selects(match, write, object, objects));
    }

    private Optional<Resource> versionFor(JsonNode match, String list, ObjectWrite write, Resource requested) {
        ObjectNode hook =
                ObjectJson.object().put("matchPolicy", match.path("matchPolicy").asText());
        ObjectJson.stream(match.path(list))
                .filter(rule -> rule.path("resourceNames").isEmpty()
                        || ObjectJson.texts(rule.path("resourceNames"))
                                .contains(write.key().name()))
                .forEach(hook.putArray("rules")::add);
        return WebhookRules.versionFor(hook, write, requested, objects.resources());
    }
}
