package io.althing.feature.kubernetes.custom;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.cel.CelException;
import io.althing.feature.kubernetes.cel.CelProgram;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.platform.program.Steps;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One compiled element of `x-kubernetes-validations`.
final class ValidationRule {
    static final List<String> REASONS =
            List.of("FieldValueDuplicate", "FieldValueForbidden", "FieldValueInvalid", "FieldValueRequired");

    private static final int MESSAGE_MAX = 5_120;

    private final JsonNode source;
    private final String type;
    private final CelProgram rule;
    private final @Nullable CelProgram message;

    ValidationRule(JsonNode source, JsonNode schema, Steps steps) {
        this.source = source;
        type = schema.path("type").asText();
        var variables = List.of(
                new CelProgram.Variable("self", schema, false),
                new CelProgram.Variable(
                        "oldSelf", schema, source.path("optionalOldSelf").asBoolean()));
        rule = new CelProgram(source.path("rule").asText(""), Boolean.class, variables, steps);
        String expression = source.path("messageExpression").asText("");
        message = expression.isEmpty() ? null : new CelProgram(expression, String.class, variables, steps);
    }

    /// Returns whether this is a transition rule, which uses `oldSelf` to compare a value with its
    /// old value.
    boolean isTransition() {
        return rule.uses("oldSelf");
    }

    /// Evaluates the rule, and returns an error if the value violates it.
    ///
    /// @param old the value before the update; a missing node if there is none
    Optional<FieldError> check(JsonNode value, JsonNode old, String path, Steps steps) {
        if (isTransition()
                && (old.isMissingNode() || old.isNull())
                && !source.path("optionalOldSelf").asBoolean()) {
            return Optional.empty();
        }
        String text = source.path("rule").asText().strip();
        try {
            if (rule.evaluate(Boolean.class, steps, value, old)) {
                return Optional.empty();
            }
        } catch (CelException e) {
            return Optional.of(FieldError.invalid(
                    ValueCheck.shown(path),
                    type,
                    e.getMessage() + " evaluating rule: "
                            + source.path("message").asText(text)));
        }
        String detail = computedMessage(value, old, steps)
                .orElse(source.path("message").asText("failed rule: " + text).strip());
        String inner = source.path("fieldPath").asText("").replace("['", "[").replace("']", "]");
        String field = ValueCheck.shown(path.isEmpty() && inner.startsWith(".") ? inner.substring(1) : path + inner);
        return Optional.of(
                switch (source.path("reason").asText()) {
                    case "FieldValueForbidden" -> FieldError.forbidden(field, detail);
                    case "FieldValueRequired" -> FieldError.required(field, detail);
                    case "FieldValueDuplicate" -> FieldError.duplicate(field, type);
                    default -> FieldError.invalid(field, type, detail);
                });
    }

    private Optional<String> computedMessage(JsonNode value, JsonNode old, Steps steps) {
        try {
            return Optional.ofNullable(message)
                    .map(each -> each.evaluate(String.class, steps, value, old).strip())
                    .filter(text -> !text.isEmpty() && !text.contains("\n") && text.length() <= MESSAGE_MAX);
        } catch (CelException e) {
            return Optional.empty();
        }
    }
}
