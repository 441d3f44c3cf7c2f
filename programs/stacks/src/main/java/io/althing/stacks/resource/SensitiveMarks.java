package io.althing.stacks.resource;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.format.hcl.value.HclJson;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.format.json.JsonTrees;
import io.althing.stacks.provider.BlockSchema;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Extracts and restores the marks that identify sensitive values. The marks are lost when a value
/// is sent to a provider or encoded for a state file.
final class SensitiveMarks {
    private static final int SECRET_CHARS_MIN = 3;

    private SensitiveMarks() {}

    /// Returns the paths of the sensitive parts of a value, in the format of `sensitive_attributes`
    /// in a state file.
    static ArrayNode of(Value value) {
        ArrayNode paths = JsonTrees.array();
        collect(value, JsonTrees.array(), paths);
        return paths;
    }

    private static void collect(Value value, ArrayNode path, ArrayNode paths) {
        if (value.isSensitive()) {
            paths.add(path);
        }
        if (!value.withoutOwnMark().containsSensitive()) {
            return;
        }
        if (value.type().isMapping()) {
            boolean isObject = value.type() instanceof Type.ObjectOf;
            value.entries().forEach((name, part) -> collect(part, then(path, isObject, Value.of(name)), paths));
        } else {
            for (int i = 0; i < value.elements().size(); i++) {
                collect(value.elements().get(i), then(path, false, Value.of(i)), paths);
            }
        }
    }

    private static ArrayNode then(ArrayNode path, boolean isAttribute, Value key) {
        ObjectNode step = JsonTrees.object().put("type", isAttribute ? "get_attr" : "index");
        step.set("value", HclJson.encode(key, isAttribute ? Type.STRING : Type.DYNAMIC));
        ArrayNode longer = JsonTrees.array();
        longer.addAll(path);
        longer.add(step);
        return longer;
    }

    /// Marks as sensitive the parts at the given paths, and the attributes that the schema declares
    /// sensitive.
    static Value mark(Value value, ArrayNode paths, BlockSchema schema) {
        Value marked = value;
        for (JsonNode path : paths) {
            List<Value> steps = new ArrayList<>();
            for (JsonNode step : JsonTrees.asArray(path)) {
                JsonNode key = JsonTrees.asObject(step).get("value");
                steps.add(HclJson.decode(key, key.isObject() ? Type.DYNAMIC : Type.STRING));
            }
            // Set elements cannot be addressed, so a path into a set marks the whole set.
            for (int length = 1; length < steps.size(); length++) {
                if (ValuePaths.get(marked, steps.subList(0, length)).type() instanceof Type.SetOf) {
                    steps = steps.subList(0, length);
                }
            }
            marked = ValuePaths.change(marked, steps, Value::asSensitive);
        }
        return bySchema(marked, schema);
    }

    private static Value bySchema(Value object, BlockSchema schema) {
        if (!object.isPresent()) {
            return object;
        }
        Map<String, Value> parts = new HashMap<>(object.entries());
        schema.attributes()
                .forEach((name, field) -> parts.computeIfPresent(name, (_, part) -> {
                    BlockSchema.Nested nested = field.nested();
                    return field.is(BlockSchema.Flag.SENSITIVE)
                            ? part.asSensitive()
                            : nested == null
                                    ? part
                                    : Proposals.eachObject(part, nested, each -> bySchema(each, nested.block()));
                }));
        schema.blocks()
                .forEach((name, nested) -> parts.computeIfPresent(
                        name, (_, part) -> Proposals.eachObject(part, nested, each -> bySchema(each, nested.block()))));
        return object.withEntries(parts);
    }

    /// Redacts the sensitive parts of `values` from a provider's message, which may quote them.
    static String scrub(String message, List<Value> values) {
        List<String> secrets = new ArrayList<>();
        values.forEach(value -> secrets(value, false, secrets));
        secrets.sort(Comparator.comparingInt(String::length).reversed());
        String text = message;
        for (String secret : secrets) {
            text = secret.length() < SECRET_CHARS_MIN ? text : text.replace(secret, "(sensitive value)");
        }
        return text;
    }

    private static void secrets(Value value, boolean isInside, List<String> secrets) {
        boolean isSecret = isInside || value.isSensitive();
        if (isSecret && value.isPresent() && value.type().equals(Type.STRING)) {
            String quoted = HclJson.quote(value.asString());
            secrets.add(value.asString());
            secrets.add(quoted.substring(1, quoted.length() - 1));
        } else if (isSecret && value.isPresent() && value.type().equals(Type.NUMBER)) {
            secrets.add(value.asNumber().toPlainString());
        }
        value.parts().forEach(part -> secrets(part, isSecret, secrets));
    }
}
