package io.althing.cli.terminal;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;

/// Parses JSON without an `ObjectMapper`, whose creation takes longer than most commands.
public final class JsonInput {
    private static final JsonFactory PARSERS = new JsonFactory();

    private JsonInput() {}

    /// Parses a JSON value.
    ///
    /// @throws IllegalArgumentException if the text is not JSON
    public static JsonNode parse(String text) {
        try (JsonParser in = PARSERS.createParser(text)) {
            in.nextToken();
            return read(in);
        } catch (IOException e) {
            throw new IllegalArgumentException("the text is not JSON", e);
        }
    }

    private static JsonNode read(JsonParser in) throws IOException {
        var nodes = JsonNodeFactory.instance;
        if (in.hasToken(JsonToken.START_OBJECT)) {
            var object = nodes.objectNode();
            while (in.nextValue() != JsonToken.END_OBJECT) {
                object.set(in.currentName(), read(in));
            }
            return object;
        }
        if (in.hasToken(JsonToken.START_ARRAY)) {
            var array = nodes.arrayNode();
            while (in.nextToken() != JsonToken.END_ARRAY) {
                array.add(read(in));
            }
            return array;
        }
        return switch (in.currentToken()) {
            case VALUE_STRING -> nodes.textNode(in.getText());
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> nodes.numberNode(in.getDecimalValue());
            case VALUE_TRUE, VALUE_FALSE -> nodes.booleanNode(in.getBooleanValue());
            case VALUE_NULL -> nodes.nullNode();
            case null, default -> throw new IOException("a value is missing");
        };
    }
}
