package io.althing.feature.kubernetes.body;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.schema.PublishedDefinitions;
import io.althing.feature.kubernetes.schema.TypeSchema;
import io.althing.feature.kubernetes.schema.TypeSchema.ValueType;
import io.althing.feature.kubernetes.schema.ValueBudget;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Decodes a built-in kind from protobuf, using the field numbers that Kubernetes publishes. The
/// body consists of `k8s`, a zero byte, and an envelope with the kind and the object.
final class ProtobufBody {
    private static final byte[] MAGIC = {'k', '8', 's', 0};

    private final ValueBudget budget = new ValueBudget("the body");

    /// One occurrence of a field in a message. Depending on its wire type, its value is a number or
    /// bytes.
    private record Occurrence(long number, ByteString bytes, boolean hasBytes) {
        static final Occurrence ABSENT = new Occurrence(0, ByteString.EMPTY, true);
    }

    private record Message(Map<Integer, List<Occurrence>> fields) {
        List<Occurrence> all(int number) {
            return fields.getOrDefault(number, List.of());
        }

        Occurrence last(int number) {
            return all(number).isEmpty() ? Occurrence.ABSENT : all(number).getLast();
        }

        String text(int number) {
            return last(number).bytes.toStringUtf8();
        }
    }

    static ObjectNode read(byte[] body) {
        if (body.length < MAGIC.length || !Arrays.equals(body, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
            throw ApiStatusException.badRequest(
                    "the body is not protobuf of Kubernetes: it must begin with k8s and a zero byte");
        }
        try {
            return new ProtobufBody().envelope(ByteString.copyFrom(body, MAGIC.length, body.length - MAGIC.length));
        } catch (IOException | DateTimeException | ArithmeticException e) {
            throw ApiStatusException.badRequest("the body is not valid protobuf: " + e.getMessage());
        }
    }

    private ObjectNode envelope(ByteString bytes) throws IOException {
        Message envelope = split(bytes);
        Message type = split(envelope.last(1).bytes);
        String name = PublishedDefinitions.nameOf(type.text(1), type.text(2));
        if (!PublishedDefinitions.has(name) || !TypeSchema.named(name).fields().containsKey("kind")) {
            throw new ApiStatusException(
                    415,
                    "UnsupportedMediaType",
                    "only built-in kinds can be sent as protobuf: send this one as application/json");
        }
        TypeSchema schema = TypeSchema.named(name);
        ObjectNode object = structure(split(envelope.last(2).bytes), schema, 0);
        return schema.decode(object.put("apiVersion", type.text(1)).put("kind", type.text(2)), _ -> {});
    }

    /// Splits a message into its fields. The fields share the message's memory, so nested messages
    /// are not copied.
    private Message split(ByteString bytes) throws IOException {
        Map<Integer, List<Occurrence>> fields = new HashMap<>();
        CodedInputStream input = bytes.newCodedInput();
        input.enableAliasing(true);
        for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
            budget.charge(1);
            Occurrence field = switch (WireFormat.getTagWireType(tag)) {
                case WireFormat.WIRETYPE_VARINT -> new Occurrence(input.readInt64(), ByteString.EMPTY, false);
                case WireFormat.WIRETYPE_FIXED64 -> new Occurrence(input.readFixed64(), ByteString.EMPTY, false);
                case WireFormat.WIRETYPE_FIXED32 -> new Occurrence(input.readFixed32(), ByteString.EMPTY, false);
                case WireFormat.WIRETYPE_LENGTH_DELIMITED -> new Occurrence(0, input.readBytes(), true);
                default -> throw new IOException("a field has an unknown wire type");
            };
            fields.computeIfAbsent(WireFormat.getTagFieldNumber(tag), _ -> new ArrayList<>(1))
                    .add(field);
        }
        return new Message(fields);
    }

    private ObjectNode structure(Message message, TypeSchema schema, int depth) throws IOException {
        budget.checkDepth(depth);
        ObjectNode object = ObjectJson.object();
        Map<List<Integer>, Message> embedded = new HashMap<>();
        for (var field : schema.fields().entrySet()) {
            List<Integer> numbers = field.getValue().tag().numbers();
            Message holder = message;
            for (int i = 1; i < numbers.size(); i++) {
                Message known = embedded.get(numbers.subList(0, i));
                holder = known != null ? known : split(holder.last(numbers.get(i - 1)).bytes);
                embedded.put(numbers.subList(0, i), holder);
            }
            List<Occurrence> found = holder.all(numbers.getLast());
            if (!found.isEmpty()) {
                object.set(field.getKey(), field(found, field.getValue(), depth + 1));
            }
        }
        return object;
    }

    private JsonNode field(List<Occurrence> found, TypeSchema schema, int depth) throws IOException {
        if (schema.type() == ValueType.ARRAY) {
            return array(found, schema.items(), depth);
        }
        if (schema.type() != ValueType.OBJECT || !schema.name().isEmpty()) {
            return value(found.getLast(), schema, depth);
        }
        ObjectNode map = ObjectJson.object();
        for (Occurrence each : found) {
            Message entry = split(each.bytes);
            map.set(entry.text(1), value(entry.last(2), schema.fieldOrAny(""), depth + 1));
        }
        return map;
    }

    private ArrayNode array(List<Occurrence> found, TypeSchema items, int depth) throws IOException {
        ArrayNode array = ObjectJson.array();
        for (Occurrence each : found) {
            if (items.type() == ValueType.INTEGER && each.hasBytes) {
                for (CodedInputStream packed = each.bytes.newCodedInput(); !packed.isAtEnd(); ) {
                    budget.charge(1);
                    array.add(packed.readInt64());
                }
            } else {
                array.add(value(each, items, depth + 1));
            }
        }
        return array;
    }

    private JsonNode value(Occurrence field, TypeSchema schema, int depth) throws IOException {
        boolean isNumber = schema.type() == ValueType.INTEGER
                || schema.type() == ValueType.NUMBER
                || schema.type() == ValueType.BOOLEAN;
        if (isNumber == field.hasBytes && !field.equals(Occurrence.ABSENT)) {
            throw new IOException("a field has the wrong wire type");
        }
        return switch (schema.type()) {
            case STRING -> TextNode.valueOf(field.bytes.toStringUtf8());
            case BYTES -> TextNode.valueOf(Base64.getEncoder().encodeToString(field.bytes.toByteArray()));
            case INTEGER -> LongNode.valueOf(field.number);
            case NUMBER -> DoubleNode.valueOf(Double.longBitsToDouble(field.number));
            case BOOLEAN -> BooleanNode.valueOf(field.number != 0);
            case OBJECT -> structure(split(field.bytes), schema, depth);
            // A list as the value of a map is wrapped in a message.
            case ARRAY -> array(split(field.bytes).all(1), schema.items(), depth);
            case QUANTITY ->
                TextNode.valueOf(
                        field.bytes.isEmpty() ? "0" : split(field.bytes).text(1));
            case TIME, MICRO_TIME -> field.bytes.isEmpty() ? NullNode.getInstance() : time(split(field.bytes));
            case INT_OR_STRING -> intOrString(split(field.bytes));
            case ANY -> untyped(split(field.bytes), schema.name(), depth);
        };
    }

    private static JsonNode time(Message time) {
        return TextNode.valueOf(
                Instant.ofEpochSecond(time.last(1).number, time.last(2).number).toString());
    }

    private static JsonNode intOrString(Message value) {
        return value.last(1).number == 0 ? LongNode.valueOf(value.last(2).number) : TextNode.valueOf(value.text(3));
    }

    /// Decodes a value without a fixed type: embedded JSON, or one of the three union types in the
    /// schema of a custom resource definition.
    private JsonNode untyped(Message value, String name, int depth) throws IOException {
        if (!name.startsWith(PublishedDefinitions.CUSTOM_SCHEMA)) {
            ByteString json = value.last(1).bytes;
            return json.isEmpty()
                    ? NullNode.getInstance()
                    : budget.copy(RequestBodies.json(json.toByteArray(), _ -> {}), 0);
        }
        TypeSchema schema = TypeSchema.named(PublishedDefinitions.CUSTOM_SCHEMA);
        List<Occurrence> single = value.all(name.endsWith("OrBool") ? 2 : 1);
        if (!single.isEmpty()) {
            return value(single.getLast(), schema, depth);
        }
        return name.endsWith("OrBool")
                ? BooleanNode.valueOf(value.last(1).number != 0)
                : array(value.all(2), name.endsWith("OrStringArray") ? schema.fieldOrAny("type") : schema, depth);
    }
}
