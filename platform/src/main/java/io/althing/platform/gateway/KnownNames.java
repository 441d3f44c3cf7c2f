package io.althing.platform.gateway;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestException;
import io.althing.platform.settings.Spelling;
import java.util.List;
import java.util.regex.Pattern;

/// Refuses fields, values of enums and query parameters that a request does not have, and bytes
/// that are not Base64. Protobuf's parser says neither where they are nor what is right.
final class KnownNames {
    private static final int QUOTED_CHARS_MAX = 64;
    private static final Pattern BASE64_DIGITS = Pattern.compile("[A-Za-z0-9+/_-]*");

    private KnownNames() {}

    /// @throws RequestException if the JSON has a name that the message does not have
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
        } else if (field.getJavaType() == FieldDescriptor.JavaType.BYTE_STRING
                && !value.isJsonNull()
                && !isBase64(value)) {
            throw new RequestException(
                    ErrorKind.INVALID_ARGUMENT, "the field " + path + " holds bytes: send them as a string in Base64");
        }
    }

    /// Protobuf's parser takes both alphabets, with any padding.
    private static boolean isBase64(JsonElement value) {
        if (!(value instanceof JsonPrimitive)) {
            return false;
        }
        String text = value.getAsString();
        int length = text.length();
        while (length > 0 && text.charAt(length - 1) == '=') {
            length--;
        }
        return length % 4 != 1 && BASE64_DIGITS.matcher(text).region(0, length).matches();
    }

    /// Returns the error for a path that is not served.
    static RequestException path(String given, List<String> served) {
        String folder = given.substring(0, given.lastIndexOf('/') + 1);
        var beside = served.stream().filter(each -> each.startsWith(folder)).toList();
        return new RequestException(
                ErrorKind.NOT_FOUND,
                "there is no call " + cut(given) + hint(given, served) + " Possible: "
                        + String.join(", ", beside.isEmpty() ? served : beside));
    }

    private static void checkEnum(EnumDescriptor type, String given, String path) {
        var values = type.getValues();
        if (values.stream().noneMatch(each -> given.equals(each.getName()) || given.equals("" + each.getNumber()))) {
            var names = values.stream().map(EnumValueDescriptor::getName).toList();
            throw refusal("unknown value " + cut(given) + " of " + path, given, names);
        }
    }

    /// Returns the error for a query parameter: all arguments are in the body.
    static RequestException parameter(Descriptor message, String name) {
        return refusal(
                "the query parameter " + cut(name) + " is not read: send a field in the JSON body",
                name,
                fields(message));
    }

    private static List<String> fields(Descriptor message) {
        return message.getFields().stream().map(FieldDescriptor::getName).toList();
    }

    private static RequestException refusal(String problem, String given, List<String> known) {
        String all = known.isEmpty() ? " This request has no fields." : " Possible: " + String.join(", ", known);
        return new RequestException(ErrorKind.INVALID_ARGUMENT, problem + hint(given, known) + all);
    }

    private static String hint(String given, List<String> known) {
        return Spelling.nearest(given, known.stream())
                .map(nearest -> "; did you mean " + nearest + "?")
                .orElse(".");
    }

    private static String cut(String text) {
        return text.length() > QUOTED_CHARS_MAX ? text.substring(0, QUOTED_CHARS_MAX) + "..." : text;
    }
}
