package io.althing.protocol.consul.http;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.althing.platform.error.RequestException;
import io.althing.platform.expansion.Expansion;
import io.althing.platform.settings.GoDuration;
import io.althing.store.data.Bytes;
import java.io.IOException;
import java.io.StringReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The fields of a JSON object in a request. As in Consul, `TaggedAddresses`, `taggedaddresses` and
/// `tagged_addresses` are the same, a missing field and `null` too, and unknown fields are not read.
/// A field with a value of another type is refused. As in Go, `null` in a list or a map of strings is
/// the empty string.
public final class JsonFields {
    private final Map<String, JsonElement> byName;

    /// Where the object is in the body, for errors: empty, or such as `Check.`.
    private final String place;

    private JsonFields(Map<String, JsonElement> byName, String place) {
        this.byName = byName;
        this.place = place;
    }

    /// @param place for errors: empty for the whole body
    public static JsonFields of(@Nullable JsonElement json, String place) {
        if (json == null || !json.isJsonObject()) {
            throw refused(place.isEmpty() ? "the body" : place, "a JSON object");
        }
        var byName = new TreeMap<String, JsonElement>();
        for (Map.Entry<String, JsonElement> field : json.getAsJsonObject().entrySet()) {
            if (!field.getValue().isJsonNull()) {
                byName.put(normalized(field.getKey()), field.getValue());
            }
        }
        return new JsonFields(byName, place.isEmpty() ? "" : place + ".");
    }

    static @Nullable JsonElement parse(Bytes body) {
        return parse(body.toString());
    }

    /// Parses the body of a request; returns null if it is blank.
    ///
    /// @throws ApiException if it is not JSON, or has too many elements
    public static @Nullable JsonElement parse(String text) {
        if (text.isBlank()) {
            return null;
        }
        try {
            new Expansion().countJson(text);
        } catch (RequestException e) {
            throw ApiException.badRequest("Request decode failed: " + e.getMessage());
        }
        var reader = new JsonReader(new StringReader(text));
        reader.setStrictness(Strictness.STRICT);
        try {
            JsonElement json = JsonParser.parseReader(reader);
            if (reader.peek() != JsonToken.END_DOCUMENT) {
                throw ApiException.badRequest("Request decode failed: there is more after the JSON value");
            }
            return json;
        } catch (JsonParseException | IOException e) {
            throw new ApiException(400, "Request decode failed: the body is not valid JSON: " + reason(e));
        }
    }

    private static String reason(Exception e) {
        String text = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
        return text.replaceFirst("^[\\w.]+Exception: ", "");
    }

    /// The form in which the spellings of the name of a field are equal.
    public static String normalized(String name) {
        return name.replace("_", "").toLowerCase(Locale.ROOT);
    }

    private static ApiException refused(String field, String type) {
        return ApiException.badRequest("Request decode failed: " + field + " must be " + type);
    }

    /// Returns the value if it has the type; null if the field is missing.
    private @Nullable JsonElement find(String name, Predicate<JsonElement> hasType, String type) {
        JsonElement value = byName.get(normalized(name));
        if (value != null && !hasType.test(value)) {
            throw refused(place + name, type);
        }
        return value;
    }

    public boolean has(String name) {
        return byName.containsKey(normalized(name));
    }

    /// The value of any type; null if the field is missing.
    public @Nullable JsonElement value(String name) {
        return byName.get(normalized(name));
    }

    /// Empty if the field is missing.
    public String text(String name) {
        JsonElement value = find(name, JsonFields::isText, "a string");
        return value == null ? "" : value.getAsString();
    }

    private static boolean isText(JsonElement value) {
        return value instanceof JsonPrimitive primitive && primitive.isString();
    }

    public boolean flag(String name) {
        JsonElement value =
                find(name, any -> any instanceof JsonPrimitive primitive && primitive.isBoolean(), "true or false");
        return value != null && value.getAsBoolean();
    }

    public int number(String name, int absent) {
        JsonElement value = find(name, JsonFields::isNumber, "a number");
        if (value == null) {
            return absent;
        }
        try {
            return value.getAsBigDecimal().intValueExact();
        } catch (ArithmeticException | NumberFormatException _) {
            throw refused(place + name, "a whole number of at most 32 bits");
        }
    }

    private static boolean isNumber(JsonElement value) {
        return value instanceof JsonPrimitive primitive && primitive.isNumber();
    }

    /// A text such as `10s`, or a number of nanoseconds; zero if the field is missing or empty.
    public Duration duration(String name) {
        JsonElement value = find(name, any -> isText(any) || isNumber(any), "a duration such as \"10s\"");
        if (value == null || value.getAsString().isEmpty()) {
            return Duration.ZERO;
        }
        try {
            return isText(value)
                    ? GoDuration.parse(value.getAsString())
                    : Duration.ofNanos(value.getAsBigDecimal().longValueExact());
        } catch (ArithmeticException | NumberFormatException _) {
            throw ApiException.badRequest("Request decode failed: " + place + name + ": invalid duration " + value
                    + ": write one such as \"10s\"");
        }
    }

    /// An object in a field; null if it is missing.
    public @Nullable JsonFields object(String name) {
        JsonElement value = byName.get(normalized(name));
        return value == null ? null : of(value, place + name);
    }

    /// The elements of a list; none if the field is missing.
    public List<JsonElement> list(String name) {
        JsonElement value = find(name, JsonElement::isJsonArray, "a list");
        return value == null ? List.of() : ((JsonArray) value).asList();
    }

    /// The objects of a list.
    public List<JsonFields> objects(String name) {
        List<JsonFields> objects = new ArrayList<>();
        for (JsonElement element : list(name)) {
            objects.add(of(element, place + name + "[" + objects.size() + "]"));
        }
        return objects;
    }

    public List<String> texts(String name) {
        JsonElement value = byName.get(normalized(name));
        return value == null ? List.of() : texts(value, place + name);
    }

    /// @param place of the value, for the error
    /// @throws ApiException if the value is not a list of strings
    public static List<String> texts(JsonElement value, String place) {
        List<String> texts = new ArrayList<>();
        for (JsonElement element : value.isJsonArray() ? value.getAsJsonArray() : List.of(value)) {
            if (!value.isJsonArray() || !isText(element) && !element.isJsonNull()) {
                throw refused(place, "a list of strings");
            }
            texts.add(element.isJsonNull() ? "" : element.getAsString());
        }
        return texts;
    }

    /// An object whose names are data, such as labels; empty if the field is missing.
    public SortedMap<String, JsonElement> entries(String name) {
        JsonElement value = find(name, JsonElement::isJsonObject, "an object");
        return value == null ? Collections.emptySortedMap() : new TreeMap<>(((JsonObject) value).asMap());
    }

    /// As [#entries], with strings only.
    public SortedMap<String, String> textEntries(String name) {
        var texts = new TreeMap<String, String>();
        entries(name).forEach((key, value) -> {
            if (!isText(value) && !value.isJsonNull()) {
                throw refused(place + name, "an object of strings");
            }
            texts.put(key, value.isJsonNull() ? "" : value.getAsString());
        });
        return texts;
    }
}
