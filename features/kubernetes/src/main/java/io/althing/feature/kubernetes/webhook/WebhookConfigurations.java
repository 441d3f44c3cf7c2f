package io.althing.feature.kubernetes.webhook;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.althing.feature.kubernetes.cel.CelException;
import io.althing.feature.kubernetes.cel.CelProgram;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.feature.kubernetes.object.NameFormat;
import io.althing.platform.program.ProgramException;
import io.althing.platform.program.Steps;
import io.althing.store.data.Limit;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Validates the objects that configure webhooks.
public final class WebhookConfigurations {
    static final String GROUP = "admissionregistration.k8s.io";
    static final ApiResource MUTATING =
            new ApiResource(GROUP, "v1", "mutatingwebhookconfigurations", "MutatingWebhookConfiguration", false);
    static final ApiResource VALIDATING =
            new ApiResource(GROUP, "v1", "validatingwebhookconfigurations", "ValidatingWebhookConfiguration", false);

    @Limit(of = "timeout of a webhook", per = Limit.Per.REQUEST, unit = Limit.Unit.SECONDS)
    public static final int TIMEOUT_SECONDS_MAX = 30;

    @Limit(of = "matchConditions of a webhook", per = Limit.Per.REQUEST)
    private static final int CONDITIONS_MAX = 64;

    private WebhookConfigurations() {}

    /// Returns the validation errors of a mutating or a validating webhook configuration.
    public static List<FieldError> validate(JsonNode configuration) {
        List<FieldError> errors = new ArrayList<>();
        Set<String> names = new HashSet<>();
        var steps = new Steps("compiling the conditions");
        for (int i = 0; i < configuration.path("webhooks").size(); i++) {
            JsonNode hook = configuration.path("webhooks").get(i);
            String path = "webhooks[" + i + "]";
            String name = hook.path("name").asText("");
            if (!NameFormat.DNS_SUBDOMAIN.errors(name).isEmpty()
                    || name.chars().filter(each -> each == '.').count() < 2) {
                errors.add(FieldError.invalid(
                        path + ".name", name, "should be a domain with at least three segments separated by dots"));
            } else if (!names.add(name)) {
                errors.add(FieldError.duplicate(path + ".name", name));
            }
            checkOptions(hook, path, errors);
            checkRules(hook.path("rules"), path + ".rules", errors);
            checkConditions(hook.path("matchConditions"), path + ".matchConditions", steps, errors);
            checkReviewVersions(hook.path("admissionReviewVersions"), path + ".admissionReviewVersions", errors);
            checkClientConfig(hook.path("clientConfig"), path + ".clientConfig", errors);
        }
        return errors;
    }

    private static void checkOptions(JsonNode hook, String path, List<FieldError> errors) {
        checkChoice(hook.path("failurePolicy"), path + ".failurePolicy", errors, "Fail", "Ignore");
        checkChoice(hook.path("matchPolicy"), path + ".matchPolicy", errors, "Equivalent", "Exact");
        checkChoice(hook.path("reinvocationPolicy"), path + ".reinvocationPolicy", errors, "IfNeeded", "Never");
        checkChoice(hook.path("sideEffects"), path + ".sideEffects", errors, "None", "NoneOnDryRun");
        if (!hook.hasNonNull("sideEffects")) {
            errors.add(FieldError.required(path + ".sideEffects", "must specify one of None, NoneOnDryRun"));
        }
        long timeout = hook.path("timeoutSeconds").asLong(1);
        if (timeout < 1 || timeout > TIMEOUT_SECONDS_MAX) {
            errors.add(FieldError.invalid(
                    path + ".timeoutSeconds", timeout, "the timeout value must be between 1 and 30 seconds"));
        }
        for (String selector : List.of("namespaceSelector", "objectSelector")) {
            JsonNode expressions = hook.path(selector).path("matchExpressions");
            for (int i = 0; i < expressions.size(); i++) {
                checkChoice(
                        expressions.get(i).path("operator"),
                        path + "." + selector + ".matchExpressions[" + i + "].operator",
                        errors,
                        "In",
                        "NotIn",
                        "Exists",
                        "DoesNotExist");
            }
        }
    }

    private static void checkChoice(JsonNode value, String path, List<FieldError> errors, String... choices) {
        if (value.isTextual() && !List.of(choices).contains(value.asText())) {
            errors.add(FieldError.unsupported(path, value.asText(), List.of(choices)));
        }
    }

    private static void checkRules(JsonNode rules, String path, List<FieldError> errors) {
        for (int i = 0; i < rules.size(); i++) {
            JsonNode rule = rules.get(i);
            String own = path + "[" + i + "].";
            for (String field : List.of("operations", "apiGroups", "apiVersions", "resources")) {
                if (rule.path(field).isEmpty()) {
                    errors.add(FieldError.required(own + field, ""));
                }
            }
            for (int j = 0; j < rule.path("operations").size(); j++) {
                checkChoice(
                        rule.path("operations").get(j),
                        own + "operations[" + j + "]",
                        errors,
                        "*",
                        "CONNECT",
                        "CREATE",
                        "DELETE",
                        "UPDATE");
            }
            checkChoice(rule.path("scope"), own + "scope", errors, "*", "Cluster", "Namespaced");
        }
    }

    private static void checkConditions(JsonNode conditions, String path, Steps steps, List<FieldError> errors) {
        if (conditions.size() > CONDITIONS_MAX) {
            errors.add(FieldError.tooMany(path, conditions.size(), CONDITIONS_MAX));
            return;
        }
        for (int i = 0; i < conditions.size(); i++) {
            String expression = conditions.get(i).path("expression").asText("");
            if (conditions.get(i).path("name").asText("").isEmpty()) {
                errors.add(FieldError.required(path + "[" + i + "].name", ""));
            }
            try {
                condition(expression, steps);
            } catch (CelException | ProgramException e) {
                errors.add(FieldError.invalid(
                        path + "[" + i + "].expression", expression, "compilation failed: " + e.getMessage()));
            }
        }
    }

    /// Compiles a match condition, which may use the variables `object`, `oldObject` and `request`.
    static CelProgram condition(String expression, Steps steps) {
        return new CelProgram(
                expression,
                Boolean.class,
                Stream.of("object", "oldObject", "request")
                        .map(name -> new CelProgram.Variable(name, MissingNode.getInstance(), false))
                        .toList(),
                steps);
    }

    public static void checkReviewVersions(JsonNode versions, String path, List<FieldError> errors) {
        if (versions.isEmpty()) {
            errors.add(FieldError.required(path, "must specify one of v1, v1beta1"));
        } else if (WebhookClient.reviewVersion(versions).isEmpty()) {
            errors.add(FieldError.invalid(path, versions, "must include at least one of v1, v1beta1"));
        }
    }

    public static void checkClientConfig(JsonNode config, String path, List<FieldError> errors) {
        JsonNode service = config.path("service");
        if (config.hasNonNull("url") == service.isObject()) {
            errors.add(FieldError.required(path, "exactly one of url or service is required"));
            return;
        }
        String field = service.isObject() ? "service" : "url";
        String problem;
        try {
            URI url = WebhookClient.urlOf(config, 1);
            if (!"https".equals(url.getScheme())) {
                problem = "'https' is the only allowed URL scheme";
            } else if (url.getHost() == null || url.getPort() == 0 || url.getPort() > 65_535) {
                problem = service.isObject()
                        ? "must have a name, a namespace, a port from 1 to 65535, and a path that starts with '/'"
                        : "host must be specified, with a port from 1 to 65535";
            } else if (url.getUserInfo() != null || url.getFragment() != null || !"timeout=1s".equals(url.getQuery())) {
                problem = "user information, query parameters and fragments are not permitted in the URL";
            } else {
                return;
            }
        } catch (IllegalArgumentException e) {
            problem = "must make a valid URL";
        }
        errors.add(FieldError.invalid(
                path + "." + field, config.path(field), problem + "; desired format: https://host[/path]"));
    }
}
