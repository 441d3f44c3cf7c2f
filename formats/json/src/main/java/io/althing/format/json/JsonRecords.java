package io.althing.format.json;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.lang.reflect.Type;
import java.util.LinkedHashSet;
import java.util.Set;

/// Maps records and other objects to JSON by their fields. It leaves out nulls, ignores unknown
/// fields, and keeps the order of sets.
public final class JsonRecords {
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .visibility(PropertyAccessor.FIELD, Visibility.ANY)
            .visibility(PropertyAccessor.GETTER, Visibility.NONE)
            .visibility(PropertyAccessor.IS_GETTER, Visibility.NONE)
            .defaultPropertyInclusion(JsonInclude.Value.construct(Include.NON_NULL, Include.NON_NULL))
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            // The cancellation of a request must reach the caller unchanged.
            .disable(DeserializationFeature.WRAP_EXCEPTIONS)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .addModule(new SimpleModule().addAbstractTypeMapping(Set.class, LinkedHashSet.class))
            .build();

    private JsonRecords() {}

    public static String write(Object value) {
        try {
            return MAPPER.writeValueAsString(value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static ObjectNode tree(Record value) {
        return MAPPER.valueToTree(value);
    }

    /// Reads a text in [JsonDialect#LENIENT].
    ///
    /// @throws InvalidJsonException if the text does not fit the type
    @SuppressWarnings("TypeParameterUnusedInFormals") // The caller chooses the type.
    public static <T> T parse(Reader text, Type type) {
        try (JsonParser in = JsonDialect.LENIENT.tokens(text)) {
            return MAPPER.readValue(in, MAPPER.constructType(type));
        } catch (IOException e) {
            throw new InvalidJsonException(e);
        }
    }
}
