package io.althing.format.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.io.PushbackReader;
import java.io.Reader;
import java.io.StringReader;

/// Parses JSON into trees whose numbers keep their text. It uses no `ObjectMapper`, whose creation
/// takes longer than most commands. The caller must limit the size of the text. Thread-safe.
public final class JsonDialect {
    private static final int NESTING = 255;
    private static final int DIGITS = 10_000;

    /// JSON as RFC 8259 defines it.
    public static final JsonDialect STRICT = limited(Integer.MAX_VALUE, Integer.MAX_VALUE);

    /// Also accepts common deviations, such as the keys without quotes that RocketMQ writes.
    public static final JsonDialect LENIENT = new JsonDialect(new JsonFactoryBuilder(STRICT.parsers)
            .enable(JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES, JsonReadFeature.ALLOW_SINGLE_QUOTES)
            .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS, JsonReadFeature.ALLOW_YAML_COMMENTS)
            .enable(JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS));

    private final JsonFactory parsers;

    private JsonDialect(JsonFactoryBuilder builder) {
        // A table of names would keep the keys of requests in memory.
        parsers = builder.disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES).build();
    }

    /// Returns strict JSON with limits on the characters of a key, and of a string that is not skipped.
    public static JsonDialect limited(int keyChars, int stringChars) {
        var limits = StreamReadConstraints.builder()
                .maxNestingDepth(NESTING)
                .maxNumberLength(DIGITS)
                .maxNameLength(keyChars)
                .maxStringLength(stringChars);
        return new JsonDialect(new JsonFactoryBuilder().streamReadConstraints(limits.build()));
    }

    /// Returns a parser that reads a text token by token. It skips a byte order mark.
    public JsonParser tokens(Reader text) throws IOException {
        var source = new PushbackReader(text);
        int first = source.read();
        if (first >= 0 && first != 0xFEFF) {
            source.unread(first);
        }
        return parsers.createParser(source);
    }

    public JsonNode parse(String text) {
        return parse(new StringReader(text));
    }

    /// Parses a whole text. An empty text is JSON's null.
    ///
    /// @throws InvalidJsonException if the text is not one value
    public JsonNode parse(Reader text) {
        try (JsonParser in = tokens(text)) {
            JsonNode value = in.nextToken() == null ? NullNode.instance : value(in);
            if (in.nextToken() != null) {
                throw new InvalidJsonException("there is more after the JSON value");
            }
            return value;
        } catch (IOException e) {
            throw new InvalidJsonException(e);
        }
    }

    /// Reads the value that begins with the parser's current token.
    public static JsonNode value(JsonParser in) throws IOException {
        return switch (in.currentToken()) {
            case START_OBJECT -> {
                var object = JsonTrees.object();
                while (in.nextValue() != JsonToken.END_OBJECT) {
                    object.set(in.currentName(), value(in));
                }
                yield object;
            }
            case START_ARRAY -> {
                var array = JsonTrees.array();
                while (in.nextToken() != JsonToken.END_ARRAY) {
                    array.add(value(in));
                }
                yield array;
            }
            case VALUE_STRING -> string(in);
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> number(in.getText());
            case VALUE_TRUE, VALUE_FALSE -> BooleanNode.valueOf(in.getBooleanValue());
            case VALUE_NULL -> NullNode.instance;
            case null, default -> throw new IOException("a value is missing");
        };
    }

    /// Strict JSON has no lone surrogates, which UTF-8 cannot encode. Jackson checks only keys.
    private static JsonNode string(JsonParser in) throws IOException {
        String text = in.getText();
        boolean isStrict = !in.isEnabled(JsonParser.Feature.ALLOW_UNQUOTED_FIELD_NAMES);
        if (isStrict && text.codePoints().anyMatch(point -> point >= 0xD800 && point <= 0xDFFF)) {
            throw new IOException("a string is not valid Unicode");
        }
        return TextNode.valueOf(text);
    }

    private static JsonNode number(String text) throws IOException {
        try {
            JsonNode number = JsonTrees.number(text);
            if (Math.abs((long) number.decimalValue().scale()) < DIGITS) {
                return number;
            }
        } catch (NumberFormatException _) {
            // The exponent has more than 32 bits.
        }
        throw new IOException("a number has more than " + DIGITS + " digits");
    }
}
