package io.althing.spring.json;

import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/// A [JsonCodec] that uses Jackson 3.
public record Jackson3Codec(JsonMapper mapper) implements JsonCodec {
    @Override
    public String write(Object value) {
        return mapper.writeValueAsString(value);
    }

    @Override
    public @Nullable Object read(String json, Type type) {
        return mapper.readValue(json, mapper.constructType(type));
    }

    @Override
    public @Nullable Object readElement(String array, int index, Type type) {
        return mapper.treeToValue(mapper.readTree(array).get(index), mapper.constructType(type));
    }
}
