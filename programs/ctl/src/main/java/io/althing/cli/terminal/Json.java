package io.althing.cli.terminal;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.KeyValue;
import java.time.Instant;
import java.util.Base64;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Builds the JSON objects for structured output. Bytes that are valid UTF-8 become a string. Other
/// bytes are encoded in base64, and the name of their field gets the suffix `Base64`.
public final class Json {
    private Json() {}

    /// Returns a key with all its attributes.
    public static JsonObject of(KeyValue entry, boolean isValueWanted) {
        JsonObject out = new JsonObject();
        add(out, "key", entry.key());
        if (isValueWanted) {
            add(out, "value", entry.value());
        }
        out.addProperty("createRevision", entry.createRevision());
        out.addProperty("modRevision", entry.modRevision());
        out.addProperty("version", entry.version());
        if (entry.lease() != 0) {
            out.addProperty("lease", Long.toHexString(entry.lease()));
        }
        return out;
    }

    /// Builds an object from alternating names and values. A value may be a string, a number, a
    /// boolean, an instant, a JSON element, or a collection or map of these. Null becomes an empty
    /// string.
    public static JsonObject object(@Nullable Object... namesAndValues) {
        JsonObject out = new JsonObject();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            out.add(String.valueOf(namesAndValues[i]), element(namesAndValues[i + 1]));
        }
        return out;
    }

    private static JsonElement element(@Nullable Object value) {
        return switch (value) {
            case null -> new JsonPrimitive("");
            case Instant time -> new JsonPrimitive(time.toString());
            case JsonElement json -> json;
            case String text -> new JsonPrimitive(text);
            case Number number -> new JsonPrimitive(number);
            case Boolean truth -> new JsonPrimitive(truth);
            case Collection<?> all -> {
                JsonArray array = new JsonArray();
                all.forEach(each -> array.add(element(each)));
                yield array;
            }
            case Map<?, ?> all -> {
                JsonObject object = new JsonObject();
                new TreeMap<>(all).forEach((name, each) -> object.add(String.valueOf(name), element(each)));
                yield object;
            }
            default -> throw new IllegalArgumentException("no JSON representation: " + value.getClass());
        };
    }

    public static void add(JsonObject out, String name, Bytes bytes) {
        EscapedText.of(bytes)
                .ifPresentOrElse(
                        text -> out.addProperty(name, text),
                        () -> out.addProperty(
                                name + "Base64", Base64.getEncoder().encodeToString(bytes.toArray())));
    }
}
