package io.althing.feature.kubernetes.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/// Applies the `default` values of a schema recursively, also inside a default value that was just
/// inserted.
final class SchemaDefaults {
    private SchemaDefaults() {}

    static void set(JsonNode value, TypeSchema schema, ValueBudget budget, int depth) {
        if (schema.equals(TypeSchema.ANY)) {
            return;
        }
        if (value instanceof ObjectNode object) {
            budget.charge(schema.fields().size() / 64);
            schema.fields().forEach((name, field) -> {
                if (!object.has(name) && field.defaultValue() != null) {
                    object.set(name, budget.copy(field.keyword("default"), depth + 1));
                }
            });
            for (var field : object.properties()) {
                field.setValue(filled(field.getValue(), schema.fieldOrAny(field.getKey()), budget, depth + 1));
            }
        } else if (value instanceof ArrayNode array) {
            for (int i = 0; i < array.size(); i++) {
                array.set(i, filled(array.get(i), schema.items(), budget, depth + 1));
            }
        }
    }

    private static JsonNode filled(JsonNode value, TypeSchema schema, ValueBudget budget, int depth) {
        boolean isAbsent = value.isNull()
                && schema.defaultValue() != null
                && !schema.keyword("nullable").asBoolean();
        JsonNode filled = isAbsent ? budget.copy(schema.keyword("default"), depth) : value;
        if (filled.isContainerNode()) {
            set(filled, schema, budget, depth);
        }
        return filled;
    }
}
