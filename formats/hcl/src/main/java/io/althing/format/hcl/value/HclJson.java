package io.althing.format.hcl.value;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.NumericNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.althing.format.json.InvalidJsonException;
import io.althing.format.json.JsonDialect;
import io.althing.format.json.JsonTrees;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/// Converts values and types to and from JSON, in the format of Terraform's state. Sensitive marks
/// are not written. The methods throw [ValueException] for invalid input.
public final class HclJson {
    private HclJson() {}

    /// Parses strict JSON.
    public static JsonNode parse(String text) {
        try {
            if (!text.isBlank()) {
                return JsonDialect.STRICT.parse(text);
            }
        } catch (InvalidJsonException _) {
            // The reason could quote a sensitive value.
        }
        throw new ValueException("the text is not valid JSON");
    }

    /// Encodes a value according to its own type. The value must be wholly known.
    public static JsonNode encode(Value value) {
        return encode(value, value.type());
    }

    /// Encodes a value according to the type that a schema declares. The value must be wholly
    /// known. Where the declared type is [Type#DYNAMIC], the result is an object with the fields
    /// `value` and `type`.
    public static JsonNode encode(Value value, Type type) {
        if (!value.isKnown()) {
            throw new ValueException("a value that is known only after apply cannot be written as JSON");
        }
        if (type.isDynamic() && !value.type().isDynamic()) {
            var wrapper = JsonTrees.object();
            wrapper.set("value", encode(value));
            wrapper.set("type", encodeType(value.type()));
            return wrapper;
        }
        if (value.isNull()) {
            return NullNode.instance;
        }
        if (type.isMapping()) {
            var object = JsonTrees.object();
            value.entries().forEach((name, entry) -> object.set(name, encode(entry, partType(type, name))));
            return object;
        }
        if (type.isSequence()) {
            var array = JsonTrees.array();
            value.elements().forEach(element -> array.add(encode(element, partType(type, array.size()))));
            return array;
        }
        return type.equals(Type.STRING)
                ? JsonTrees.of(value.asString())
                : type.equals(Type.BOOL)
                        ? JsonTrees.of(value.asBool())
                        : JsonTrees.number(value.asNumber().toPlainString());
    }

    /// Decodes JSON that [#encode(Value, Type)] wrote. A missing attribute becomes null.
    public static Value decode(JsonNode json, Type type) {
        if (json.isNull()) {
            return Value.nullOf(type);
        }
        if (type.isDynamic() && json instanceof ObjectNode wrapper && wrapper.has("type") && wrapper.has("value")) {
            return decode(wrapper.get("value"), decodeType(wrapper.get("type")));
        }
        if (type.isMapping() && json instanceof ObjectNode object) {
            Map<String, Value> entries = new HashMap<>();
            object.forEachEntry((name, entry) -> entries.put(name, decode(entry, partType(type, name))));
            if (type instanceof Type.ObjectOf declared) {
                declared.attributes().forEach((name, part) -> entries.putIfAbsent(name, Value.nullOf(part)));
            }
            return Value.nullOf(type).withEntries(entries);
        }
        if (type.isSequence() && json instanceof ArrayNode array) {
            return Value.nullOf(type)
                    .withElements(IntStream.range(0, array.size())
                            .mapToObj(i -> decode(array.get(i), partType(type, i)))
                            .toList());
        }
        return Coercion.convert(infer(json), type);
    }

    /// Decodes JSON without a type: arrays become tuples, and objects stay objects.
    public static Value infer(JsonNode json) {
        return switch (json) {
            case ArrayNode array ->
                Value.tuple(array.valueStream().map(HclJson::infer).toList());
            case ObjectNode object -> {
                Map<String, Value> entries = new HashMap<>();
                object.forEachEntry((name, entry) -> entries.put(name, infer(entry)));
                yield Value.object(entries);
            }
            case BooleanNode bool -> Value.of(bool.asBoolean());
            case NumericNode number -> Value.of(Decimals.parse(number.asText()));
            case TextNode text -> Value.of(text.asText());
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
    public static JsonNode encodeType(Type type) {
        return switch (type) {
            case Type.Primitive primitive -> JsonTrees.of(primitive.name().toLowerCase(Locale.ROOT));
            case Type.ListOf list -> pair("list", encodeType(list.element()));
            case Type.SetOf set -> pair("set", encodeType(set.element()));
            case Type.MapOf map -> pair("map", encodeType(map.element()));
            case Type.TupleOf tuple -> {
                var elements = JsonTrees.array();
                tuple.elements().forEach(element -> elements.add(encodeType(element)));
                yield pair("tuple", elements);
            }
            case Type.ObjectOf object -> {
                var attributes = JsonTrees.object();
                object.attributes().forEach((name, part) -> attributes.set(name, encodeType(part)));
                yield pair("object", attributes);
            }
        };
    }

    private static ArrayNode pair(String kind, JsonNode argument) {
        return JsonTrees.array().add(kind).add(argument);
    }

    /// Decodes a type that [#encodeType] wrote.
    public static Type decodeType(JsonNode json) {
        try {
            if (JsonTrees.isScalar(json)) {
                // Use the constants of Type, not Primitive.valueOf. If the enum were initialised before its
                // interface, the constants of Type would stay null.
                return switch (JsonTrees.asText(json)) {
                    case "string" -> Type.STRING;
                    case "number" -> Type.NUMBER;
                    case "bool" -> Type.BOOL;
                    case "dynamic" -> Type.DYNAMIC;
                    default -> throw new IllegalArgumentException("no primitive type");
                };
            }
            JsonNode argument = JsonTrees.asArray(json).required(1);
            return switch (JsonTrees.asText(JsonTrees.asArray(json).required(0))) {
                case "list" -> new Type.ListOf(decodeType(argument));
                case "set" -> new Type.SetOf(decodeType(argument));
                case "map" -> new Type.MapOf(decodeType(argument));
                case "tuple" ->
                    new Type.TupleOf(JsonTrees.asArray(argument)
                            .valueStream()
                            .map(HclJson::decodeType)
                            .toList());
                case "object" -> {
                    Map<String, Type> attributes = new HashMap<>();
                    JsonTrees.asObject(argument).forEachEntry((name, part) -> attributes.put(name, decodeType(part)));
                    yield new Type.ObjectOf(attributes);
                }
                default -> throw new IllegalArgumentException();
            };
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new ValueException(JsonTrees.write(json) + " is not a type");
        }
    }

    /// Returns a string in double quotes, with JSON's escapes.
    public static String quote(String text) {
        return JsonTrees.write(text).replace("\\u0008", "\\b");
    }
}
