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

/// Output for programs: one object per line. Bytes are text if they are valid UTF-8; otherwise they
/// are in base64, under a name with the suffix `Base64`.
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

    /// Returns an object from alternating names and values. Values are texts, numbers, booleans,
    /// times, JSON, or lists and maps of them. Null stands for an empty text.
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
