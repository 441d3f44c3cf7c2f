package io.althing.format.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonpCharacterEscapes;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Creates, reads and writes Jackson's trees. The methods whose names begin with `as` throw an
/// [InvalidJsonException] for a value that is missing or has another type, where those of Jackson
/// return a default.
public final class JsonTrees {
    private static final JsonFactory WRITERS = new JsonFactoryBuilder()
            .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
            .characterEscapes(JsonpCharacterEscapes.instance())
            .build();

    private JsonTrees() {}

    public static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    public static ArrayNode array() {
        return JsonNodeFactory.instance.arrayNode();
    }

    public static ObjectNode object(Map<?, ?> entries) {
        var object = object();
        entries.forEach((key, each) -> object.set(String.valueOf(key), of(each)));
        return object;
    }

    public static ArrayNode array(Collection<?> elements) {
        return array().addAll(elements.stream().map(JsonTrees::of).toList());
    }

    /// Converts maps, collections, booleans and finite numbers. Any other object becomes a string.
    public static JsonNode of(@Nullable Object value) {
        return switch (value) {
            case null -> NullNode.instance;
            case JsonNode node -> node;
            case Map<?, ?> map -> object(map);
            case Collection<?> all -> array(all);
            case Boolean flag -> BooleanNode.valueOf(flag);
            case Number number
            when !Double.isNaN(number.doubleValue()) && !number.toString().endsWith("Infinity") ->
                number(number.toString());
            default -> TextNode.valueOf(value.toString());
        };
    }

    /// Returns a number that is written with exactly this text. It equals each number from this
    /// class or from [JsonDialect] that has the same value, but not one from `ObjectNode.put`.
    public static JsonNode number(String text) {
        return new DecimalNode(new BigDecimal(text)) {
            private static final long serialVersionUID = 1L;

            @Override
            public String asText() {
                return text;
            }
        };
    }

    /// Returns whether a value is a string, a number or a boolean.
    public static boolean isScalar(JsonNode value) {
        return value.isValueNode() && !value.isNull();
    }

    public static List<String> names(ObjectNode object) {
        return object.propertyStream().map(Map.Entry::getKey).toList();
    }

    public static ObjectNode asObject(@Nullable JsonNode value) {
        if (value instanceof ObjectNode object) {
            return object;
        }
        throw new InvalidJsonException("a JSON object is expected");
    }

    public static ArrayNode asArray(@Nullable JsonNode value) {
        if (value instanceof ArrayNode array) {
            return array;
        }
        throw new InvalidJsonException("a JSON array is expected");
    }

    public static String asText(@Nullable JsonNode value) {
        if (value == null || !isScalar(value)) {
            throw new InvalidJsonException("a string, a number or a boolean is expected");
        }
        return value.asText();
    }

    /// Returns the value of a number or of a string with a number.
    ///
    /// @throws NumberFormatException for another string or a boolean
    public static long asLong(@Nullable JsonNode value) {
        return value != null && value.isNumber() ? value.longValue() : Long.parseLong(asText(value));
    }

    public static boolean asBoolean(@Nullable JsonNode value) {
        return Boolean.parseBoolean(asText(value));
    }

    /// Returns the text of anything that [#of] converts. Such texts are stored and hashed, so they
    /// must not change. `JsonNode.toString` writes other numbers and escapes, and is slow at first.
    public static String write(@Nullable Object value) {
        return write(value, false);
    }

    public static String write(@Nullable Object value, boolean isPretty) {
        var text = new StringWriter();
        try (JsonGenerator out = generator(text, isPretty)) {
            append(of(value), out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    /// Returns a generator with the format of [#write(Object, boolean)].
    public static JsonGenerator generator(Writer text, boolean isPretty) throws IOException {
        JsonGenerator out = WRITERS.createGenerator(text);
        if (isPretty) {
            var lines = new DefaultIndenter("  ", "\n");
            var separators = Separators.createDefaultInstance()
                    .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                    .withObjectEmptySeparator("")
                    .withArrayEmptySeparator("");
            out.setPrettyPrinter(new DefaultPrettyPrinter(separators)
                    .withObjectIndenter(lines)
                    .withArrayIndenter(lines));
        }
        return out;
    }

    private static void append(JsonNode value, JsonGenerator out) throws IOException {
        if (value.isObject()) {
            out.writeStartObject();
            for (var field : value.properties()) {
                out.writeFieldName(field.getKey());
                append(field.getValue(), out);
            }
            out.writeEndObject();
        } else if (value.isArray()) {
            out.writeStartArray();
            for (JsonNode element : value) {
                append(element, out);
            }
            out.writeEndArray();
        } else if (value.isTextual()) {
            out.writeString(value.asText());
        } else {
            out.writeRawValue(value.asText());
        }
    }
}
