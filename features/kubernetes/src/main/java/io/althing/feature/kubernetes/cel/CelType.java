package io.althing.feature.kubernetes.cel;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.althing.store.data.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The static type of a CEL value, as far as it is known at compile time.
///
/// @param kind the Java class of the value; `Object` if it is unknown
/// @param schema the schema of a list or a map; a missing node if it has none
/// @param inner the type of an optional's content, or of the elements of a list or a map without a
///     schema; otherwise null
record CelType(Class<?> kind, JsonNode schema, @Nullable CelType inner) {
    static final CelType ANY = of(Object.class);
    static final CelType BOOL = of(Boolean.class);

    static CelType of(Class<?> kind) {
        return new CelType(kind, MissingNode.getInstance(), null);
    }

    static CelType of(JsonNode schema) {
        Class<?> kind = switch (schema.path("type").asText()) {
            case "object" -> Map.class;
            case "array" -> List.class;
            case "boolean" -> Boolean.class;
            case "integer" -> Long.class;
            case "number" -> Double.class;
            case "string" ->
                switch (schema.path("format").asText()) {
                    case "byte" -> Bytes.class;
                    case "duration" -> Duration.class;
                    case "date", "date-time" -> Instant.class;
                    default -> String.class;
                };
            default -> Object.class;
        };
        return new CelType(kind, schema, null);
    }

    CelType within(Class<?> container) {
        return new CelType(container, MissingNode.getInstance(), this);
    }

    CelType element() {
        return inner != null ? inner : of(schema.path(kind == List.class ? "items" : "additionalProperties"));
    }

    boolean mayBe(Class<?> other) {
        return kind == other || kind == Object.class || other == Object.class;
    }

    CelType field(String name) {
        if (!mayBe(Map.class)) {
            throw new CelException("type '" + CelValues.nameOf(kind) + "' does not support field selection");
        } else if (schema.isMissingNode() || schema.has("additionalProperties")) {
            return element();
        } else if (schema.path("x-kubernetes-embedded-resource").asBoolean()
                && Set.of("apiVersion", "kind", "metadata").contains(name)) {
            return ANY;
        }
        JsonNode field = schema.path("properties").get(JsonValues.unescaped(name));
        if (field == null) {
            throw new CelException("undefined field '" + name + "'");
        }
        return of(field);
    }
}
