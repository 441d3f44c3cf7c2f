package io.althing.feature.kubernetes.custom;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.althing.feature.kubernetes.cel.StringFormats;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.NameFormat;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.platform.program.Steps;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/// Checks the schema keywords that apply to a single value, such as `type`, `enum` and `maximum`.
/// It does not descend into fields or items.
record ValueKeywords(JsonNode value, JsonNode schema, String path, Consumer<FieldError> errors) {
    static void check(
            JsonNode value,
            JsonNode schema,
            String path,
            SchemaPrograms programs,
            Steps steps,
            Consumer<FieldError> errors) {
        var keywords = new ValueKeywords(value, schema, path, errors);
        steps.charge(10L * (schema.path("enum").size() + schema.path("required").size()));
        if (!keywords.hasType()) {
            return;
        }
        JsonNode choices = schema.path("enum");
        if (!choices.isEmpty()
                && ObjectJson.stream(choices)
                        .noneMatch(each -> each.isNumber() && value.isNumber()
                                ? each.asDouble() == value.asDouble()
                                : each.equals(value))) {
            errors.accept(FieldError.unsupported(
                    ValueCheck.shown(path),
                    value,
                    ObjectJson.stream(choices)
                            .map(each -> each.isTextual() ? each.asText() : each.toString())
                            .toList()));
        }
        if (value.isTextual()) {
            keywords.checkText(programs, steps);
        } else if (value.isNumber()) {
            keywords.checkNumber();
        } else if (value.isArray()) {
            keywords.checkSize("Items");
        } else if (value.isObject()) {
            keywords.checkSize("Properties");
            keywords.checkFields();
        }
    }

    private boolean hasType() {
        String expected = schema.path("x-kubernetes-int-or-string").asBoolean()
                ? "integer,string"
                : schema.path("type").asText("");
        String actual = value.isIntegralNumber() && value.canConvertToLong()
                ? "integer"
                : value.getNodeType().name().toLowerCase(Locale.ROOT);
        boolean isWhole = value.isNumber() && value.canConvertToExactIntegral() && value.canConvertToLong();
        if (expected.isEmpty()
                || expected.contains(actual)
                || (expected.equals("number") && value.isNumber())
                || (expected.contains("integer") && isWhole)) {
            return true;
        }
        wrongType(expected, actual);
        return false;
    }

    private void wrongType(String expected, String actual) {
        errors.accept(FieldError.wrongType(
                ValueCheck.shown(path),
                actual,
                path + " in body must be of type " + expected + ": "
                        + TextNode.valueOf(actual.substring(0, Math.min(actual.length(), 300)))));
    }

    private void invalid(Object shown, String demand) {
        errors.accept(FieldError.invalid(ValueCheck.shown(path), shown, path + " in body should " + demand));
    }

    private void checkText(SchemaPrograms programs, Steps steps) {
        String text = value.asText();
        steps.charge(text.length());
        int length = text.codePointCount(0, text.length());
        if (length > schema.path("maxLength").asLong(Long.MAX_VALUE)) {
            errors.accept(FieldError.tooLong(path, schema.path("maxLength").asLong()));
        } else if (length < schema.path("minLength").asLong()) {
            invalid(value, "be at least " + schema.path("minLength") + " chars long");
        } else if (schema.has("pattern")
                && !programs.pattern(schema.path("pattern").asText()).isFoundIn(text, steps)) {
            invalid(value, "match '" + schema.path("pattern").asText() + "'");
        }
        if (schema.has("format") && !StringFormats.matches(schema.path("format").asText(), text)) {
            wrongType(schema.path("format").asText(), text);
        }
    }

    private void checkNumber() {
        if (!Double.isFinite(value.asDouble())) {
            invalid(value, "be a finite number");
            return;
        }
        checkBound("maximum", "exclusiveMaximum", 1, "less");
        checkBound("minimum", "exclusiveMinimum", -1, "greater");
        JsonNode factor = schema.path("multipleOf");
        if (factor.asDouble() > 0
                && value.decimalValue().remainder(factor.decimalValue()).signum() != 0) {
            invalid(value, "be a multiple of " + plain(factor));
        }
        if (schema.path("format").asText().equals("int32") && !value.canConvertToInt()) {
            invalid(value, "fit the format int32");
        }
    }

    private void checkBound(String name, String exclusive, int wrongSign, String relation) {
        if (schema.path(name).isNumber()) {
            boolean isExclusive = schema.path(exclusive).asBoolean();
            int sign = value.decimalValue().compareTo(schema.path(name).decimalValue());
            if (sign == wrongSign || (sign == 0 && isExclusive)) {
                invalid(
                        value,
                        "be " + relation + " than " + (isExclusive ? "" : "or equal to ") + plain(schema.path(name)));
            }
        }
    }

    private static String plain(JsonNode number) {
        return number.decimalValue().stripTrailingZeros().toPlainString();
    }

    private void checkSize(String parts) {
        if (value.size() > schema.path("max" + parts).asLong(Long.MAX_VALUE)) {
            errors.accept(FieldError.tooMany(
                    ValueCheck.shown(path),
                    value.size(),
                    schema.path("max" + parts).asLong()));
        } else if (value.size() < schema.path("min" + parts).asLong()) {
            invalid(value.size(), "have at least " + schema.path("min" + parts) + " " + parts.toLowerCase(Locale.ROOT));
        }
    }

    private void checkFields() {
        for (JsonNode name : schema.path("required")) {
            if (!value.has(name.asText())) {
                errors.accept(FieldError.required(ValueCheck.child(path, name.asText()), ""));
            }
        }
        if (schema.path("additionalProperties").isBoolean()
                && !schema.path("additionalProperties").asBoolean()) {
            value.properties().stream()
                    .filter(each -> !schema.path("properties").has(each.getKey()))
                    .forEach(each -> errors.accept(FieldError.invalid(
                            ValueCheck.shown(path),
                            each.getKey(),
                            ValueCheck.child(path, each.getKey()) + " in body is a forbidden property")));
        }
        if (schema.path("x-kubernetes-embedded-resource").asBoolean()) {
            checkEmbedded();
        }
    }

    private void checkEmbedded() {
        for (String name : List.of("apiVersion", "kind")) {
            JsonNode field = value.path(name);
            if (field.asText("").isEmpty()) {
                errors.accept(FieldError.required(ValueCheck.child(path, name), "must not be empty"));
            } else if (!field.isTextual()
                    || !field.asText().matches(name.equals("kind") ? "[A-Za-z][-A-Za-z0-9]*+" : "[^/]*+(/[^/]*+)?")) {
                errors.accept(FieldError.invalid(ValueCheck.child(path, name), field, "is not valid as " + name));
            }
        }
        String name = Metadata.name(value);
        if (!name.isEmpty()) {
            NameFormat.PATH_SEGMENT
                    .errors(name)
                    .forEach(each ->
                            errors.accept(FieldError.invalid(ValueCheck.child(path, "metadata.name"), name, each)));
        }
        Metadata.labels(value).forEach((key, text) -> {
            NameFormat.QUALIFIED_NAME
                    .errors(key)
                    .forEach(each ->
                            errors.accept(FieldError.invalid(ValueCheck.child(path, "metadata.labels"), key, each)));
            NameFormat.LABEL_VALUE
                    .errors(text)
                    .forEach(each ->
                            errors.accept(FieldError.invalid(ValueCheck.child(path, "metadata.labels"), text, each)));
        });
    }
}
