package io.althing.format.hcl.value;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.IOException;
import java.io.StringReader;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/// Converts values and types to and from JSON, in the format of Terraform's state. Sensitive marks
/// are not written. The methods throw [ValueException] for invalid input.
public final class HclJson {
    private HclJson() {}

    /// Parses strict JSON.
    public static JsonElement parse(String text) {
        try (var reader = new JsonReader(new StringReader(text))) {
            reader.setStrictness(Strictness.STRICT);
            JsonElement json = JsonParser.parseReader(reader);
            if (text.isBlank() || reader.peek() != JsonToken.END_DOCUMENT) {
                throw new IOException();
            }
            return json;
        } catch (IOException | JsonParseException e) {
            throw new ValueException("the text is not valid JSON");
        }
    }

    /// Encodes a value according to its own type. The value must be wholly known.
    public static JsonElement encode(Value value) {
        return encode(value, value.type());
    }

    /// Encodes a value according to the type that a schema declares. The value must be wholly
    /// known. Where the declared type is [Type#DYNAMIC], the result is an object with the fields
    /// `value` and `type`.
    public static JsonElement encode(Value value, Type type) {
        if (!value.isKnown()) {
            throw new ValueException("a value that is known only after apply cannot be written as JSON");
        }
        if (type.isDynamic() && !value.type().isDynamic()) {
            var wrapper = new JsonObject();
            wrapper.add("value", encode(value));
            wrapper.add("type", encodeType(value.type()));
            return wrapper;
        }
        if (value.isNull()) {
            return JsonNull.INSTANCE;
        }
        if (type.isMapping()) {
            var object = new JsonObject();
            value.entries().forEach((name, entry) -> object.add(name, encode(entry, partType(type, name))));
            return object;
        }
        if (type.isSequence()) {
            var array = new JsonArray();
            value.elements().forEach(element -> array.add(encode(element, partType(type, array.size()))));
            return array;
        }
        return type.equals(Type.STRING)
                ? new JsonPrimitive(value.asString())
                : type.equals(Type.BOOL)
                        ? new JsonPrimitive(value.asBool())
                        : JsonParser.parseString(value.asNumber().toPlainString());
    }

    /// Decodes JSON that [#encode(Value, Type)] wrote. A missing attribute becomes null.
    public static Value decode(JsonElement json, Type type) {
        if (json.isJsonNull()) {
            return Value.nullOf(type);
        }
        if (type.isDynamic() && json instanceof JsonObject wrapper && wrapper.has("type") && wrapper.has("value")) {
            return decode(wrapper.get("value"), decodeType(wrapper.get("type")));
        }
        if (type.isMapping() && json instanceof JsonObject object) {
            Map<String, Value> entries = new HashMap<>();
            object.asMap().forEach((name, entry) -> entries.put(name, decode(entry, partType(type, name))));
            if (type instanceof Type.ObjectOf declared) {
                declared.attributes().forEach((name, part) -> entries.putIfAbsent(name, Value.nullOf(part)));
            }
            return Value.nullOf(type).withEntries(entries);
        }
        if (type.isSequence() && json instanceof JsonArray array) {
            return Value.nullOf(type)
                    .withElements(IntStream.range(0, array.size())
                            .mapToObj(i -> decode(array.get(i), partType(type, i)))
                            .toList());
        }
        return Coercion.convert(infer(json), type);
    }

    /// Decodes JSON without a type: arrays become tuples, and objects stay objects.
    public static Value infer(JsonElement json) {
        return switch (json) {
            case JsonArray array ->
                Value.tuple(array.asList().stream().map(HclJson::infer).toList());
            case JsonObject object -> {
                Map<String, Value> entries = new HashMap<>();
                object.asMap().forEach((name, entry) -> entries.put(name, infer(entry)));
                yield Value.object(entries);
            }
            case JsonPrimitive bool when bool.isBoolean() -> Value.of(bool.getAsBoolean());
            case JsonPrimitive number when number.isNumber() -> Value.of(Decimals.parse(number.getAsString()));
            case JsonPrimitive text -> Value.of(text.getAsString());
            default -> Value.NULL;
        };
    }

    /// Returns the type of an entry of a map or an attribute of an object.
    public static Type partType(Type type, String name) {
        Type part = type instanceof Type.ObjectOf object
                ? object.attributes().get(name)
                : type.parts().getFirst();
        if (part == null) {
            throw new ValueException("the attribute \"" + name + "\" is not expected");
        }
        return part;
    }

    /// Returns the type of an element of a list, set or tuple.
    public static Type partType(Type type, int index) {
        if (type instanceof Type.TupleOf && index >= type.parts().size()) {
            throw new ValueException("the tuple has too many elements");
        }
        return type.parts().get(type instanceof Type.TupleOf ? index : 0);
    }

    /// Encodes a type, for example as `["list","string"]`.
    public static JsonElement encodeType(Type type) {
        return switch (type) {
            case Type.Primitive primitive -> new JsonPrimitive(primitive.name().toLowerCase(Locale.ROOT));
            case Type.ListOf list -> pair("list", encodeType(list.element()));
            case Type.SetOf set -> pair("set", encodeType(set.element()));
            case Type.MapOf map -> pair("map", encodeType(map.element()));
            case Type.TupleOf tuple -> {
                var elements = new JsonArray();
                tuple.elements().forEach(element -> elements.add(encodeType(element)));
                yield pair("tuple", elements);
            }
            case Type.ObjectOf object -> {
                var attributes = new JsonObject();
                object.attributes().forEach((name, part) -> attributes.add(name, encodeType(part)));
                yield pair("object", attributes);
            }
        };
    }

    private static JsonArray pair(String kind, JsonElement argument) {
        var pair = new JsonArray();
        pair.add(kind);
        pair.add(argument);
        return pair;
    }

    /// Decodes a type that [#encodeType] wrote.
    public static Type decodeType(JsonElement json) {
        try {
            if (json.isJsonPrimitive()) {
                // Use the constants of Type, not Primitive.valueOf. If the enum were initialised before its
                // interface, the constants of Type would stay null.
                return switch (json.getAsString()) {
                    case "string" -> Type.STRING;
                    case "number" -> Type.NUMBER;
                    case "bool" -> Type.BOOL;
                    case "dynamic" -> Type.DYNAMIC;
                    default -> throw new IllegalArgumentException("no primitive type");
                };
            }
            JsonElement argument = json.getAsJsonArray().get(1);
            return switch (json.getAsJsonArray().get(0).getAsString()) {
                case "list" -> new Type.ListOf(decodeType(argument));
                case "set" -> new Type.SetOf(decodeType(argument));
                case "map" -> new Type.MapOf(decodeType(argument));
                case "tuple" ->
                    new Type.TupleOf(argument.getAsJsonArray().asList().stream()
                            .map(HclJson::decodeType)
                            .toList());
                case "object" -> {
                    Map<String, Type> attributes = new HashMap<>();
                    argument.getAsJsonObject().asMap().forEach((name, part) -> attributes.put(name, decodeType(part)));
                    yield new Type.ObjectOf(attributes);
                }
                default -> throw new IllegalArgumentException();
            };
        } catch (IllegalArgumentException | IllegalStateException | IndexOutOfBoundsException e) {
            throw new ValueException(json + " is not a type");
        }
    }

    /// Returns a string in double quotes, with JSON's escapes.
    public static String quote(String text) {
        return new JsonPrimitive(text).toString().replace("\\u0008", "\\b");
    }
}
