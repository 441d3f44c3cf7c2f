package io.althing.protocol.consul.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.format.json.InvalidJsonException;
import io.althing.format.json.JsonDialect;
import io.althing.format.json.JsonTrees;
import io.althing.platform.error.RequestException;
import io.althing.platform.expansion.JsonText;
import io.althing.platform.settings.GoDuration;
import io.althing.store.data.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Gives typed access to the fields of a JSON object in a request. It follows the rules of Consul
/// and Go:
///
/// - Case and underscores in names are ignored, so `TaggedAddresses` equals `tagged_addresses`.
/// - A field with the value `null` counts as missing.
/// - `null` in a list or map of strings is the empty string.
///
/// A value of the wrong type causes an [ApiException]. Unknown fields are ignored here.
public final class JsonFields {
    private final Map<String, JsonNode> byName;

    /// The path of this object in the body, such as `Check.`, for error messages. It is empty for
    /// the body itself.
    private final String place;

    private JsonFields(Map<String, JsonNode> byName, String place) {
        this.byName = byName;
        this.place = place;
    }

    /// Wraps a JSON object.
    ///
    /// @param place the path of the object for error messages, or an empty string for the whole
    ///     body
    /// @throws ApiException if the value is not an object
    public static JsonFields of(@Nullable JsonNode json, String place) {
        if (json == null || !json.isObject()) {
            throw refused(place.isEmpty() ? "the body" : place, "a JSON object");
        }
        var byName = new TreeMap<String, JsonNode>();
        for (Map.Entry<String, JsonNode> field : json.properties()) {
            if (!field.getValue().isNull()) {
                byName.put(normalized(field.getKey()), field.getValue());
            }
        }
        return new JsonFields(byName, place.isEmpty() ? "" : place + ".");
    }

    static @Nullable JsonNode parse(Bytes body) {
        return parse(body.toString());
    }

    /// Parses the body of a request; returns null if it is blank.
    ///
    /// @throws ApiException if it is not JSON, or has too many elements
    public static @Nullable JsonNode parse(String text) {
        if (text.isBlank()) {
            return null;
        }
        JsonText source;
        try {
            source = JsonText.ofRequest(text);
        } catch (RequestException e) {
            throw ApiException.badRequest("Request decode failed: " + e.getMessage());
        }
        try {
            return JsonDialect.STRICT.parse(source);
        } catch (InvalidJsonException e) {
            throw ApiException.badRequest("Request decode failed: the body is not valid JSON: " + e.getMessage());
        }
    }

    /// Returns a field name in lower case and without underscores, so that all its spellings are
    /// equal.
    public static String normalized(String name) {
        return name.replace("_", "").toLowerCase(Locale.ROOT);
    }

    private static ApiException refused(String field, String type) {
        return ApiException.badRequest("Request decode failed: " + field + " must be " + type);
    }

    /// Returns the value of a field, or null if the field is missing. Throws if the value has the
    /// wrong type.
    private @Nullable JsonNode find(String name, Predicate<JsonNode> hasType, String type) {
        JsonNode value = byName.get(normalized(name));
        if (value != null && !hasType.test(value)) {
            throw refused(place + name, type);
        }
        return value;
    }

    public boolean has(String name) {
        return byName.containsKey(normalized(name));
    }

    /// Returns the value of a field of any type, or null if the field is missing.
    public @Nullable JsonNode value(String name) {
        return byName.get(normalized(name));
    }

    /// Returns the value of a string field, or an empty string if the field is missing.
    public String text(String name) {
        JsonNode value = find(name, JsonNode::isTextual, "a string");
        return value == null ? "" : value.asText();
    }

    public boolean flag(String name) {
        JsonNode value = find(name, JsonNode::isBoolean, "true or false");
        return value != null && value.asBoolean();
    }

    public int number(String name, int absent) {
        JsonNode value = find(name, JsonNode::isNumber, "a number");
        if (value == null) {
            return absent;
        }
        try {
            return value.decimalValue().intValueExact();
        } catch (ArithmeticException | NumberFormatException _) {
            throw refused(place + name, "a whole number of at most 32 bits");
        }
    }

    /// Returns a duration, which is given as a string such as `10s` or as a number of nanoseconds.
    /// Returns zero if the field is missing or empty.
    public Duration duration(String name) {
        JsonNode value = find(name, any -> any.isTextual() || any.isNumber(), "a duration such as \"10s\"");
        if (value == null || value.asText().isEmpty()) {
            return Duration.ZERO;
        }
        try {
            if (!value.isTextual()) {
                return Duration.ofNanos(value.decimalValue().longValueExact());
            }
            // A text such as "15" is meant as seconds. As nanoseconds, it would turn a lock delay off.
            if (value.asText().matches("[+-]?0*+\\d++")) {
                throw new NumberFormatException("the unit is missing");
            }
            Duration unsigned = GoDuration.parse(value.asText().replaceFirst("^[+-]", ""));
            return value.asText().startsWith("-") ? unsigned.negated() : unsigned;
        } catch (ArithmeticException | NumberFormatException _) {
            throw ApiException.badRequest("Request decode failed: " + place + name + ": invalid duration "
                    + JsonTrees.write(value) + ": write one such as \"10s\"");
        }
    }

    /// Returns the object in a field, or null if the field is missing.
    public @Nullable JsonFields object(String name) {
        JsonNode value = byName.get(normalized(name));
        return value == null ? null : of(value, place + name);
    }

    /// Returns the elements of a list field, or an empty list if the field is missing.
    public List<JsonNode> list(String name) {
        JsonNode value = find(name, JsonNode::isArray, "a list");
        return value == null ? List.of() : value.valueStream().toList();
    }

    /// Returns the objects in a list field, or an empty list if the field is missing.
    public List<JsonFields> objects(String name) {
        List<JsonFields> objects = new ArrayList<>();
        for (JsonNode element : list(name)) {
            objects.add(of(element, place + name + "[" + objects.size() + "]"));
        }
        return objects;
    }

    public List<String> texts(String name) {
        JsonNode value = byName.get(normalized(name));
        return value == null ? List.of() : texts(value, place + name);
    }

    /// Converts a JSON list of strings. A null element becomes an empty string.
    ///
    /// @param place the path of the value, for the error message
    /// @throws ApiException if the value is not a list of strings
    public static List<String> texts(JsonNode value, String place) {
        List<String> texts = new ArrayList<>();
        for (JsonNode element : value.isArray() ? value : List.of(value)) {
            if (!value.isArray() || !element.isTextual() && !element.isNull()) {
                throw refused(place, "a list of strings");
            }
            texts.add(element.asText(""));
        }
        return texts;
    }

    /// Returns the entries of a field that is a map, such as labels. Returns an empty map if the
    /// field is missing.
    public SortedMap<String, JsonNode> entries(String name) {
        JsonNode value = find(name, JsonNode::isObject, "an object");
        var entries = new TreeMap<String, JsonNode>();
        if (value != null) {
            value.forEachEntry(entries::put);
        }
        return entries;
    }

    /// Returns the entries of a map like [#entries], and requires all values to be strings.
    public SortedMap<String, String> textEntries(String name) {
        var texts = new TreeMap<String, String>();
        entries(name).forEach((key, value) -> {
            if (!value.isTextual() && !value.isNull()) {
                throw refused(place + name, "an object of strings");
            }
            texts.put(key, value.asText(""));
        });
        return texts;
    }
}
