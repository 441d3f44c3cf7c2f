package io.althing.cli.terminal;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.JsonNode;
import io.althing.client.config.ConfigName;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.KeyValue;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// An object of the structured output. Its fields hold Java values, which are printed like this:
///
/// - A record becomes an object with all its components: see [#from(Record)].
/// - An instant becomes a string in ISO 8601, and a constant becomes a word like `rolled-back`.
/// - A duration becomes a number, and the name of its field gets the suffix `Millis`.
/// - Bytes that are valid UTF-8 become a string. Other bytes are encoded in base64, and the name of
///   their field gets the suffix `Base64`.
/// - A field that is null or an empty `Optional` is left out.
///
/// The methods change this object and return it. The class uses only Jackson's streaming API,
/// because creating an `ObjectMapper` takes longer than most commands.
public final class Json {
    private final SequencedMap<String, @Nullable Object> fields = new LinkedHashMap<>();

    public static Json of(String name, @Nullable Object value) {
        return new Json().with(name, value);
    }

    /// Returns a key with all its attributes. It needs no reflection, because exports call it for
    /// millions of keys.
    public static Json of(KeyValue entry, boolean isValueWanted) {
        return of("key", entry.key())
                .with("value", isValueWanted ? entry.value() : null)
                .with("createRevision", entry.createRevision())
                .with("modRevision", entry.modRevision())
                .with("version", entry.version())
                .with("lease", entry.lease() == 0 ? null : Long.toHexString(entry.lease()));
    }

    /// Returns the components of a record. A name loses the prefix `is`, and a missing instant is
    /// an empty string. [StableFields] has the exceptions.
    public static Json from(Record record) {
        var json = new Json();
        for (RecordComponent component : record.getClass().getRecordComponents()) {
            String name = component.getName();
            if (name.matches("is[A-Z].*")) {
                name = Character.toLowerCase(name.charAt(2)) + name.substring(3);
            }
            try {
                json.with(name, component.getAccessor().invoke(record));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("only public records can be printed", e);
            }
            if (json.get(name) == null
                    && component.getGenericType().getTypeName().contains(Instant.class.getName())) {
                json.with(name, "");
            }
        }
        return StableFields.apply(record, json);
    }

    /// Returns the entries of a map in alphabetical order. Its keys are strings or constants.
    public static Json from(Map<?, ?> map) {
        var json = new Json();
        map.forEach((key, value) -> json.with(String.valueOf(plain(key)), value));
        return json.beginWith(json.fields.keySet().stream().sorted().toArray(String[]::new));
    }

    public static Json from(JsonNode object) {
        var json = new Json();
        object.forEachEntry(json::with);
        return json;
    }

    /// Returns the word for a constant, such as `rolled-back`.
    public static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Adds a field, or replaces its value.
    public Json with(String name, @Nullable Object value) {
        fields.put(name, value instanceof Optional<?> optional ? optional.orElse(null) : value);
        return this;
    }

    public Json withAll(Json other) {
        fields.putAll(other.fields);
        return this;
    }

    /// Returns the value of a field, which must exist.
    public @Nullable Object get(String name) {
        if (!fields.containsKey(name)) {
            throw new IllegalStateException("there is no field " + name + ", only " + fields.keySet());
        }
        return fields.get(name);
    }

    /// Moves these fields to the front.
    public Json beginWith(String... names) {
        List.of(names).reversed().forEach(name -> fields.putFirst(name, get(name)));
        return this;
    }

    Json without(String... names) {
        List.of(names).forEach(fields::remove);
        return this;
    }

    Json rename(String name, String newName) {
        return replace(name, newName, get(name));
    }

    Json replace(String name, String newName, @Nullable Object value) {
        return replace(name, of(newName, value));
    }

    /// Puts other fields in the place of a field.
    Json replace(String name, Json others) {
        var before = new LinkedHashMap<>(fields);
        fields.clear();
        before.forEach((each, value) -> withAll(each.equals(name) ? others : of(each, value)));
        return this;
    }

    /// Replaces a field whose value is a record with the fields of that record.
    Json inline(String name) {
        return replace(name, from((Record) Objects.requireNonNull(get(name))));
    }

    Json convert(UnaryOperator<Object> conversion, String... names) {
        List.of(names).forEach(name -> with(name, conversion.apply(Objects.requireNonNull(get(name)))));
        return this;
    }

    /// Changes names like `lagMillis` to `lag_millis`.
    Json inSnakeCase() {
        var before = toMap();
        fields.clear();
        before.forEach((name, value) -> with(name.replaceAll("([A-Z])", "_$1").toLowerCase(Locale.ROOT), value));
        return this;
    }

    /// Returns the object as it is printed: with only maps, lists, strings, numbers and booleans.
    Map<String, @Nullable Object> toMap() {
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        fields.forEach((name, value) -> {
            if (value instanceof Bytes bytes) {
                EscapedText.of(bytes)
                        .ifPresentOrElse(
                                text -> map.put(name, text),
                                () -> map.put(
                                        name + "Base64", Base64.getEncoder().encodeToString(bytes.toArray())));
            } else if (value instanceof Duration duration) {
                map.put(name + "Millis", duration.toMillis());
            } else if (value != null) {
                map.put(name, plain(value));
            }
        });
        return map;
    }

    private static @Nullable Object plain(Object value) {
        if (value instanceof String || value instanceof Number || value instanceof Boolean) {
            return value;
        }
        return switch (value) {
            case Json json -> json.toMap();
            case Instant time -> time.toString();
            case Enum<?> constant -> word(constant);
            case ConfigName name -> name.path();
            case KeyValue entry -> of(entry, true).toMap();
            case Record record -> from(record).toMap();
            case Map<?, ?> map -> from(map).toMap();
            case Collection<?> all -> all.stream().map(Json::plain).toList();
            case JsonNode node ->
                switch (node.getNodeType()) {
                    case OBJECT -> from(node).toMap();
                    case ARRAY -> plain(node.valueStream().toList());
                    case NUMBER -> node.numberValue();
                    case BOOLEAN -> node.booleanValue();
                    default -> node.textValue();
                };
            default -> throw new IllegalStateException("no JSON representation: " + value.getClass());
        };
    }

    /// Returns the JSON text, which is one line.
    @Override
    public String toString() {
        var text = new StringWriter();
        try (JsonGenerator out = Generators.FACTORY.createGenerator(text)) {
            write(toMap(), out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        // Some languages split lines at these two characters too.
        return text.toString().replace("\u2028", "\\u2028").replace("\u2029", "\\u2029");
    }

    private static void write(@Nullable Object value, JsonGenerator out) throws IOException {
        if (value instanceof Map<?, ?> map) {
            out.writeStartObject();
            for (var field : map.entrySet()) {
                out.writeFieldName((String) field.getKey());
                write(field.getValue(), out);
            }
            out.writeEndObject();
        } else if (value instanceof List<?> list) {
            out.writeStartArray();
            for (Object each : list) {
                write(each, out);
            }
            out.writeEndArray();
        } else {
            out.writeObject(value);
        }
    }

    /// Loads Jackson only when JSON is printed.
    private static final class Generators {
        static final JsonFactory FACTORY = JsonFactory.builder()
                .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
                .build();
    }
}
