package io.althing.platform.gateway;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.althing.platform.settings.Spelling;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;

/// Refuses fields, values of enums and query parameters that a request does not have. Protobuf's
/// parser can do the first two, but says neither where they are nor what is right.
final class KnownNames {
    private static final int QUOTED_CHARS_MAX = 64;

    private KnownNames() {}

    /// @throws StatusRuntimeException if the JSON has a name that the message does not have
    static void check(Descriptor message, JsonElement json) {
        checkObject(message, json, "");
    }

    /// The parser refuses values of another type afterwards.
    private static void checkObject(Descriptor message, JsonElement json, String prefix) {
        if (!(json instanceof JsonObject object)) {
            return;
        }
        object.asMap().forEach((name, value) -> {
            FieldDescriptor field = message.getFields().stream()
                    .filter(each ->
                            each.getName().equals(name) || each.getJsonName().equals(name))
                    .findAny()
                    .orElseThrow(() -> refusal("unknown field " + prefix + cut(name), name, fields(message)));
            if (field.isRepeated() && value instanceof JsonArray array) {
                for (int i = 0; i < array.size(); i++) {
                    checkValue(field, array.get(i), prefix + name + "[" + i + "]");
                }
            } else if (!field.isMapField()) {
                checkValue(field, value, prefix + name);
            }
        });
    }

    private static void checkValue(FieldDescriptor field, JsonElement value, String path) {
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            checkObject(field.getMessageType(), value, path + ".");
        } else if (field.getJavaType() == FieldDescriptor.JavaType.ENUM && !value.isJsonNull()) {
            checkEnum(
                    field.getEnumType(), value instanceof JsonPrimitive ? value.getAsString() : value.toString(), path);
        }
    }

    private static void checkEnum(EnumDescriptor type, String given, String path) {
        var values = type.getValues();
        if (values.stream().noneMatch(each -> given.equals(each.getName()) || given.equals("" + each.getNumber()))) {
            var names = values.stream().map(EnumValueDescriptor::getName).toList();
            throw refusal("unknown value " + cut(given) + " of " + path, given, names);
        }
    }

    /// Returns the error for a query parameter: all arguments are in the body.
    static StatusRuntimeException parameter(Descriptor message, String name) {
        return refusal(
                "the query parameter " + cut(name) + " is not read: send a field in the JSON body",
                name,
                fields(message));
    }

    private static List<String> fields(Descriptor message) {
        return message.getFields().stream().map(FieldDescriptor::getName).toList();
    }

    private static StatusRuntimeException refusal(String problem, String given, List<String> known) {
        String hint = Spelling.nearest(given, known.stream())
                .map(nearest -> "; did you mean " + nearest + "?")
                .orElse(".");
        String all = known.isEmpty() ? " This request has no fields." : " Possible: " + String.join(", ", known);
        return Status.INVALID_ARGUMENT.withDescription(problem + hint + all).asRuntimeException();
    }

    private static String cut(String text) {
        return text.length() > QUOTED_CHARS_MAX ? text.substring(0, QUOTED_CHARS_MAX) + "..." : text;
    }
}
