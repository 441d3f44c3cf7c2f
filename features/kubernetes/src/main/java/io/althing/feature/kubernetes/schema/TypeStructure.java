package io.althing.feature.kubernetes.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.schema.TypeSchema.ValueType;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The loaded structure of a type: the schemas of its fields and items. All uses of the type share
/// it.
///
/// @param otherFields the schema of undeclared fields; null if such fields are dropped
record TypeStructure(
        String name,
        JsonNode definition,
        boolean isBuiltin,
        ValueType type,
        Map<String, TypeSchema> fields,
        @Nullable TypeSchema otherFields,
        @Nullable TypeSchema items) {
    static final String PRESERVES = "x-kubernetes-preserve-unknown-fields";

    static TypeStructure builtin(String name, JsonNode definition, JsonNode tags) {
        Map<String, TypeSchema> fields = new LinkedHashMap<>();
        for (var tag : tags.properties()) {
            fields.put(
                    tag.getKey(),
                    builtinPart(
                            definition.path("properties").path(tag.getKey()),
                            FieldTag.parse(tag.getValue().asText())));
        }
        JsonNode values = definition.get("additionalProperties");
        JsonNode items = definition.get("items");
        ValueType type = switch (name.substring(name.lastIndexOf('.') + 1)) {
            case "Quantity" -> ValueType.QUANTITY;
            case "Time" -> ValueType.TIME;
            case "MicroTime" -> ValueType.MICRO_TIME;
            case "IntOrString" -> ValueType.INT_OR_STRING;
            case "RawExtension", "FieldsV1" -> ValueType.ANY;
            default -> definition.path("format").asText().equals("byte") ? ValueType.BYTES : typeOf(definition);
        };
        TypeSchema otherFields =
                values != null ? builtinPart(values, FieldTag.NONE) : type == ValueType.ANY ? TypeSchema.ANY : null;
        return new TypeStructure(
                name,
                definition,
                true,
                type,
                Collections.unmodifiableMap(fields),
                otherFields,
                items == null ? null : builtinPart(items, FieldTag.NONE));
    }

    private static TypeSchema builtinPart(JsonNode use, FieldTag tag) {
        String reference = (use.has("allOf") ? use.path("allOf").path(0) : use)
                .path("$ref")
                .asText();
        return new TypeSchema(
                use,
                tag,
                () -> reference.isEmpty()
                        ? builtin("", use, MissingNode.getInstance())
                        : PublishedDefinitions.structure(reference.substring(reference.lastIndexOf('/') + 1)));
    }

    /// Builds the structure of a custom type from its schema.
    ///
    /// @param isResource whether the value is a whole object, with a kind and metadata
    static TypeStructure custom(JsonNode definition, boolean isResource) {
        Map<String, TypeSchema> fields = new TreeMap<>();
        definition
                .path("properties")
                .properties()
                .forEach(each -> fields.put(each.getKey(), TypeSchema.of(each.getValue())));
        if (isResource) {
            TypeSchema text = TypeSchema.of(ObjectJson.object().put("type", "string"));
            fields.putIfAbsent("apiVersion", text);
            fields.putIfAbsent("kind", text);
            fields.put("metadata", TypeSchema.named(PublishedDefinitions.META + "ObjectMeta"));
        }
        boolean preserves = definition.path(PRESERVES).asBoolean();
        JsonNode values = definition.path("additionalProperties");
        TypeSchema otherFields =
                values.isObject() ? TypeSchema.of(values) : preserves || values.asBoolean() ? TypeSchema.ANY : null;
        TypeSchema items = null;
        if (definition.get("items") instanceof ObjectNode item) {
            items = TypeSchema.of(
                    preserves ? ObjectJson.object().<ObjectNode>setAll(item).put(PRESERVES, true) : item);
        }
        ValueType type = definition.path("x-kubernetes-int-or-string").asBoolean()
                ? ValueType.INT_OR_STRING
                : typeOf(definition);
        return new TypeStructure(
                "",
                definition,
                false,
                type,
                Collections.unmodifiableMap(new LinkedHashMap<>(fields)),
                otherFields,
                items);
    }

    private static ValueType typeOf(JsonNode definition) {
        return switch (definition.path("type").asText()) {
            case "object" -> ValueType.OBJECT;
            case "array" -> ValueType.ARRAY;
            case "string" -> ValueType.STRING;
            case "integer" -> ValueType.INTEGER;
            case "number" -> ValueType.NUMBER;
            case "boolean" -> ValueType.BOOLEAN;
            default -> ValueType.ANY;
        };
    }
}
