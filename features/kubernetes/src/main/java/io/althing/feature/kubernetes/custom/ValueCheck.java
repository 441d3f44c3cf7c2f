package io.althing.feature.kubernetes.custom;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.cel.CelException;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.platform.program.ProgramException;
import io.althing.platform.program.Steps;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/// Validates a value against a structural schema, with the same error messages as Kubernetes.
/// Values that an update leaves unchanged are accepted ("ratcheting"), so that objects can still be
/// updated after their schema has become stricter.
final class ValueCheck {
    /// The maximum number of errors that are reported in one response.
    static final int ERRORS_MAX = 100;

    private static final int VALUE_STEPS = 30;
    private static final JsonNode NONE = MissingNode.getInstance();

    /// After an error with one of these reasons, CEL rules are skipped, because they rely on
    /// correct types, required fields and sizes.
    private static final Set<String> BLOCKING = Set.of(
            "FieldValueTypeInvalid",
            "FieldValueRequired",
            "FieldValueNotSupported",
            "FieldValueTooLong",
            "FieldValueTooMany");

    private final SchemaPrograms programs;
    private final Steps steps;
    private final List<FieldError> errors = new ArrayList<>();
    private final List<Supplier<Optional<FieldError>>> rules = new ArrayList<>();

    private ValueCheck(SchemaPrograms programs, Steps steps) {
        this.programs = programs;
        this.steps = steps;
    }

    /// Returns the validation errors of a value.
    ///
    /// @param old the value before the update; a missing node if there is none
    /// @param path the path of the value; empty for a whole object
    static List<FieldError> errorsOf(
            JsonNode value, JsonNode old, JsonNode schema, String path, SchemaPrograms programs, Steps steps) {
        var check = new ValueCheck(programs, steps);
        try {
            check.visit(value, old, schema, path, false);
            if (!check.rules.isEmpty() && check.errors.stream().anyMatch(each -> BLOCKING.contains(each.reason()))) {
                check.errors.add(FieldError.invalid(
                        shown(path),
                        NullNode.instance,
                        "some validation rules were not checked because the object was invalid; "
                                + "correct the existing errors to complete validation"));
            } else {
                check.rules.forEach(rule -> rule.get().ifPresent(check::add));
            }
        } catch (ProgramException | CelException e) {
            check.errors.add(FieldError.forbidden(shown(path), String.valueOf(e.getMessage())));
        }
        return check.errors;
    }

    static String shown(String path) {
        return path.isEmpty() ? "<nil>" : path;
    }

    static String child(String path, String name) {
        return path.isEmpty() ? name : path + "." + name;
    }

    private void add(FieldError error) {
        steps.charge(10L * error.message().length());
        if (errors.size() < ERRORS_MAX) {
            errors.add(error);
        }
    }

    private void visit(JsonNode value, JsonNode old, JsonNode schema, String path, boolean isInUnchanged) {
        steps.charge(VALUE_STEPS + path.length() / 4L + value.size());
        if (!schema.isObject() || (value.isNull() && schema.path("nullable").asBoolean())) {
            return;
        }
        boolean isUnchanged = isInUnchanged || value.equals(old);
        if (!isUnchanged) {
            ValueKeywords.check(value, schema, path, programs, steps, this::add);
            checkAlternatives(value, schema, path);
        }
        for (JsonNode source : schema.path("x-kubernetes-validations")) {
            ValidationRule rule = programs.rule(source, schema);
            if (!value.isNull() && (!isUnchanged || rule.isTransition())) {
                steps.charge(100);
                rules.add(() -> rule.check(value, old, path, steps));
            }
        }
        for (var field : value.properties()) {
            JsonNode inner = schema.path("properties").path(field.getKey());
            visit(
                    field.getValue(),
                    old.path(field.getKey()),
                    inner.isObject() ? inner : schema.path("additionalProperties"),
                    child(path, field.getKey()),
                    isUnchanged);
        }
        if (value.isArray()) {
            visitItems(value, old, schema, path, isUnchanged);
        }
    }

    private void visitItems(JsonNode list, JsonNode old, JsonNode schema, String path, boolean isUnchanged) {
        String listType = schema.path("x-kubernetes-list-type").asText("atomic");
        // Use sorted collections, because a client could choose values with colliding hash codes.
        Map<String, JsonNode> before = new TreeMap<>();
        Set<String> seen = new TreeSet<>();
        if (listType.equals("map")) {
            old.forEach(each -> before.put(identity(each, schema), each));
        }
        for (int i = 0; i < list.size(); i++) {
            String identity = listType.equals("atomic") ? "" : identity(list.get(i), schema);
            if (!listType.equals("atomic") && !seen.add(identity) && !isUnchanged) {
                add(FieldError.duplicate(path + "[" + i + "]", ObjectJson.parse(identity.getBytes(UTF_8))));
            }
            visit(
                    list.get(i),
                    before.getOrDefault(identity, NONE),
                    schema.path("items"),
                    path + "[" + i + "]",
                    isUnchanged);
        }
    }

    private String identity(JsonNode item, JsonNode listSchema) {
        List<String> keys = ObjectJson.texts(listSchema.path("x-kubernetes-list-map-keys"));
        JsonNode identity = item;
        if (item.isObject()) {
            ObjectNode sorted = ObjectJson.object();
            (keys.isEmpty()
                            ? item.properties().stream().map(Map.Entry::getKey)
                            : keys.stream().filter(item::has))
                    .sorted()
                    .forEach(key -> sorted.set(key, item.get(key)));
            identity = sorted;
        }
        String text = identity.toString();
        steps.charge(100L + text.length() + 10L * keys.size());
        return text;
    }

    private void checkAlternatives(JsonNode value, JsonNode schema, String path) {
        schema.path("allOf").forEach(each -> visit(value, NONE, each, path, false));
        if (schema.has("anyOf") && ObjectJson.stream(schema.path("anyOf")).noneMatch(each -> isValid(value, each))) {
            add(FieldError.invalid(shown(path), "", "\"" + path + "\" must validate at least one schema (anyOf)"));
            visit(value, NONE, schema.path("anyOf").path(0), path, false);
        }
        long valid = ObjectJson.stream(schema.path("oneOf"))
                .filter(each -> isValid(value, each))
                .count();
        if (schema.has("oneOf") && valid != 1) {
            add(FieldError.invalid(
                    shown(path),
                    "",
                    "\"" + path + "\" must validate one and only one schema (oneOf). Found "
                            + (valid == 0 ? "none valid" : valid + " valid alternatives")));
        }
        if (schema.has("not") && isValid(value, schema.path("not"))) {
            add(FieldError.invalid(shown(path), "", "\"" + path + "\" must not validate the schema (not)"));
        }
    }

    private boolean isValid(JsonNode value, JsonNode schema) {
        var check = new ValueCheck(programs, steps);
        check.visit(value, NONE, schema, "", false);
        return check.errors.isEmpty();
    }
}
