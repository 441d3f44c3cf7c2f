package io.althing.feature.kubernetes.webhook;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.althing.feature.kubernetes.builtin.field.ObjectField;
import io.althing.feature.kubernetes.cel.CelException;
import io.althing.feature.kubernetes.cel.CelProgram;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.platform.program.ProgramException;
import io.althing.platform.program.Steps;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Evaluates the CEL expressions of a ValidatingAdmissionPolicy for one write.
final class PolicyExpressions {
    private static final List<CelProgram.Variable> DECLARED = Stream.of(
                    "object", "oldObject", "request", "namespaceObject", "variables")
            .map(name -> new CelProgram.Variable(name, MissingNode.getInstance(), false))
            .toList();

    /// A validation that has failed.
    ///
    /// @param reason the `reason` for the `Status` of the response, such as `Invalid`
    record Failure(String message, String reason) {}

    private final Steps steps = new Steps("the policy");
    private final JsonNode spec;
    private final JsonNode request;
    private final JsonNode namespace;

    /// The values of the policy's variables. A variable whose evaluation failed is left out, so
    /// that only the expressions that use it fail.
    private final Map<String, Object> variables = new LinkedHashMap<>();

    private PolicyExpressions(JsonNode spec, JsonNode request, JsonNode namespace) {
        this.spec = spec;
        this.request = request;
        this.namespace = namespace;
    }

    /// Returns the validation errors of a policy. Features that Althing cannot enforce are errors
    /// too.
    static List<FieldError> errors(JsonNode policy) {
        ObjectField spec = ObjectField.root(policy, null).get("spec");
        spec.get("paramKind").forbidIfSet("Althing does not support parameters; write the values into `variables`");
        spec.get("auditAnnotations")
                .forbidIfSet("Althing does not record them; use a validation with the action Audit");
        spec.get("matchConstraints").get("resourceRules").require();
        var steps = new Steps("compiling the policy");
        for (String list : List.of("matchConditions", "variables", "validations")) {
            for (ObjectField each : spec.get(list).items()) {
                check(each.get("expression"), list.equals("variables") ? Object.class : Boolean.class, steps);
                if (each.get("messageExpression").isSet()) {
                    check(each.get("messageExpression"), String.class, steps);
                }
            }
        }
        return spec.errors();
    }

    private static void check(ObjectField expression, Class<?> result, Steps steps) {
        try {
            var _ = new CelProgram(expression.text(), result, DECLARED, steps);
        } catch (CelException | ProgramException e) {
            expression.invalid("compilation failed: " + e.getMessage());
        }
    }

    /// Evaluates a policy for a request. Returns the failed validations, and the evaluation errors
    /// unless `failurePolicy` is `Ignore`.
    ///
    /// @param namespace the Namespace object; a missing node for a cluster-scoped object
    static List<Failure> failures(JsonNode spec, JsonNode request, JsonNode namespace) {
        return new PolicyExpressions(spec, request, namespace).failures();
    }

    private List<Failure> failures() {
        for (JsonNode each : spec.path("variables")) {
            tryToEvaluate(each.path("expression"), Object.class)
                    .ifPresent(value -> variables.put(each.path("name").asText(), value));
        }
        List<Failure> failures = new ArrayList<>();
        boolean areConditionsKnown = true;
        for (JsonNode each : spec.path("matchConditions")) {
            Optional<Boolean> isMet = test(each, failures);
            if (!isMet.orElse(true)) {
                return List.of();
            }
            areConditionsKnown &= isMet.isPresent();
        }
        for (JsonNode each : spec.path("validations")) {
            if (areConditionsKnown && !test(each, failures).orElse(true)) {
                String message = tryToEvaluate(each.path("messageExpression"), String.class)
                        .filter(text -> !text.isBlank())
                        .orElse(each.path("message")
                                .asText("failed expression: "
                                        + each.path("expression").asText().strip()));
                failures.add(new Failure(message, each.path("reason").asText("Invalid")));
            }
        }
        return failures;
    }

    /// Evaluates a condition. After an error it returns an empty result, and adds a failure unless
    /// `failurePolicy` is `Ignore`.
    private Optional<Boolean> test(JsonNode rule, List<Failure> failures) {
        try {
            return Optional.of(evaluate(rule.path("expression"), Boolean.class));
        } catch (CelException | ProgramException e) {
            if (!spec.path("failurePolicy").asText().equals("Ignore")) {
                failures.add(new Failure(
                        "expression '" + rule.path("expression").asText() + "' resulted in error: " + e.getMessage(),
                        "Invalid"));
            }
            return Optional.empty();
        }
    }

    private <T> Optional<T> tryToEvaluate(JsonNode expression, Class<T> result) {
        try {
            return expression.isTextual() ? Optional.of(evaluate(expression, result)) : Optional.empty();
        } catch (CelException | ProgramException _) {
            return Optional.empty();
        }
    }

    private <T> T evaluate(JsonNode expression, Class<T> result) {
        // Pass a copy of the variables, because a variable's value could be the map itself.
        return new CelProgram(expression.asText(), result, DECLARED, steps)
                .evaluate(
                        result,
                        steps,
                        request.path("object"),
                        request.path("oldObject"),
                        request,
                        namespace,
                        new LinkedHashMap<>(variables));
    }
}
