package io.althing.fuzz.ports;

import static io.althing.fuzz.ports.Mutations.any;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// Generates and changes values that keep to their format: extreme numbers, sizes and counts, and
/// names that other requests use, too.
///
/// @param names texts of the examples
/// @param variables what the member has handed out: sessions, handles, IDs
record Values(RandomGenerator random, List<String> names, Map<String, String> variables) {
    private static final List<Long> NUMBERS = List.of(
            0L,
            1L,
            1L,
            2L,
            3L,
            -1L,
            60L,
            1_000L,
            65_536L,
            1L << 31,
            (1L << 31) - 1,
            -(1L << 31),
            1L << 32,
            1L << 53,
            9_223_372_036_854L,
            Long.MAX_VALUE / 1_000,
            Long.MAX_VALUE - 1,
            Long.MAX_VALUE,
            Long.MIN_VALUE);
    private static final List<Double> FRACTIONS =
            List.of(0.0, 0.5, -1.0, 1e308, Double.MIN_VALUE, Double.NaN, Double.POSITIVE_INFINITY);
    private static final int DEPTH_MAX = 4;

    boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    long number() {
        String known = variable();
        return oneIn(4) && known.matches("\\d{1,19}") ? Long.parseUnsignedLong(known) : any(random, NUMBERS);
    }

    private String variable() {
        return any(random, List.copyOf(new TreeMap<>(variables).values()));
    }

    String text() {
        String name = any(random, names);
        return switch (random.nextInt(12)) {
            case 0, 1, 2 -> any(random, Mutations.TOKENS);
            case 3 -> variable();
            case 4 -> name + any(random, Mutations.TOKENS);
            case 5 -> name + "x".repeat(oneIn(20) ? 1 << 20 : any(random, List.of(120, 250, 1_020, 33_000, 66_000)));
            default -> name;
        };
    }

    private int count() {
        return oneIn(20) ? any(random, List.of(129, 1_025, 10_001)) : 1 + random.nextInt(3);
    }

    /// Returns a message in which most fields are set.
    Message generate(Descriptor type, int depth) {
        var message = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : type.getFields()) {
            if (depth < DEPTH_MAX && random.nextInt(3 + depth) < 2) {
                set(message, field, depth);
            }
        }
        return message.build();
    }

    /// Returns the message with another value in one field, at any depth.
    Message change(Message valid) {
        Message.Builder message = valid.toBuilder();
        List<FieldDescriptor> present = List.copyOf(valid.getAllFields().keySet());
        List<FieldDescriptor> fields =
                present.isEmpty() || oneIn(2) ? valid.getDescriptorForType().getFields() : present;
        if (fields.isEmpty()) {
            return valid;
        }
        FieldDescriptor field = any(random, fields);
        Object old = valid.getField(field);
        if (old instanceof Message inner && !oneIn(4)) {
            message.setField(field, change(inner));
        } else if (old instanceof List<?> list && !list.isEmpty() && !oneIn(4)) {
            repeat(message, field, list.getFirst() instanceof Message inner ? change(inner) : list.getFirst());
        } else if (oneIn(6)) {
            message.clearField(field);
        } else {
            set(message, field, 1);
        }
        return message.build();
    }

    private void set(Message.Builder message, FieldDescriptor field, int depth) {
        Object value = switch (field.getJavaType()) {
            case INT -> Math.clamp(number(), Integer.MIN_VALUE, Integer.MAX_VALUE);
            case LONG -> number();
            case FLOAT -> any(random, FRACTIONS).floatValue();
            case DOUBLE -> any(random, FRACTIONS);
            case BOOLEAN -> random.nextBoolean();
            case STRING -> text();
            case BYTE_STRING -> ByteString.copyFromUtf8(text());
            case ENUM ->
                oneIn(8)
                        ? field.getEnumType().findValueByNumberCreatingIfUnknown((int) number())
                        : any(random, field.getEnumType().getValues());
            case MESSAGE -> generate(field.getMessageType(), depth + 1);
        };
        if (field.isRepeated()) {
            repeat(message, field, value);
        } else {
            message.setField(field, value);
        }
    }

    private void repeat(Message.Builder message, FieldDescriptor field, Object value) {
        int bytes = value instanceof Message inner
                ? inner.getSerializedSize()
                : value.toString().length();
        boolean isLarge = bytes > 200 || value instanceof ByteString string && string.size() > 200;
        message.clearField(field);
        for (int i = isLarge ? 1 : count(); i > 0; i--) {
            message.addRepeatedField(field, value);
        }
    }

    /// Returns JSON with another value in one place, and any other text with a changed part.
    byte[] changeText(String valid) {
        try {
            if (!oneIn(6) && (valid.startsWith("{") || valid.startsWith("["))) {
                return Wire.bytes(change(JsonParser.parseString(valid)).toString());
            }
        } catch (JsonParseException _) {
            // It is no JSON.
        }
        return Mutations.of(random, Wire.bytes(valid));
    }

    private JsonElement change(JsonElement valid) {
        if (valid instanceof JsonObject object && !object.isEmpty() && !oneIn(12)) {
            String name = any(random, new ArrayList<>(object.keySet()));
            JsonElement old = object.remove(name);
            if (!oneIn(6)) {
                object.add(name, change(old));
            }
            return object;
        }
        if (valid instanceof JsonArray array && !array.isEmpty() && !oneIn(6)) {
            JsonElement element = change(array.get(0));
            var repeated = new JsonArray();
            for (int i = element.toString().length() > 200 ? 1 : count(); i > 0; i--) {
                repeated.add(element);
            }
            return repeated;
        }
        if (valid instanceof JsonPrimitive old && !oneIn(3)) {
            return old.isString() ? new JsonPrimitive(text()) : new JsonPrimitive(number());
        }
        return any(
                random,
                List.of(
                        JsonNull.INSTANCE,
                        new JsonObject(),
                        JsonParser.parseString("[null]"),
                        new JsonPrimitive(true),
                        new JsonPrimitive(number()),
                        new JsonPrimitive(text())));
    }
}
