package io.althing.platform.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.althing.api.mapping.Spelling;
import io.althing.format.json.JsonTrees;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestException;
import java.util.List;
import java.util.regex.Pattern;

/// Builds helpful errors for mistakes in JSON requests: unknown fields, enum values, paths and
/// query parameters, and bytes that are not Base64. Unlike protobuf's parser, it says where the
/// mistake is, and what would be valid.
final class KnownNames {
    private static final int QUOTED_CHARS_MAX = 64;
    private static final Pattern BASE64_DIGITS = Pattern.compile("[A-Za-z0-9+/_-]*");

    private KnownNames() {}

    /// Checks a request against its message type.
    ///
    /// @throws RequestException if the JSON has an unknown field or enum value, or bytes that are
    ///     not Base64
    static void check(Descriptor message, JsonNode json) {
        checkObject(message, json, "");
    }

    /// Checks the fields of an object. A value that is not an object is skipped, because protobuf's
    /// parser refuses it later.
    private static void checkObject(Descriptor message, JsonNode json, String prefix) {
        if (!(json instanceof ObjectNode object)) {
            return;
        }
        object.forEachEntry((name, value) -> {
            FieldDescriptor field = message.getFields().stream()
                    .filter(each ->
                            each.getName().equals(name) || each.getJsonName().equals(name))
                    .findAny()
                    .orElseThrow(() -> refusal("unknown field " + prefix + cut(name), name, fields(message)));
            if (field.isRepeated() && value instanceof ArrayNode array) {
                for (int i = 0; i < array.size(); i++) {
                    checkValue(field, array.get(i), prefix + name + "[" + i + "]");
                }
            } else if (!field.isMapField()) {
                checkValue(field, value, prefix + name);
            }
        });
    }

    private static void checkValue(FieldDescriptor field, JsonNode value, String path) {
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            checkObject(field.getMessageType(), value, path + ".");
        } else if (field.getJavaType() == FieldDescriptor.JavaType.ENUM && !value.isNull()) {
            checkEnum(field.getEnumType(), JsonTrees.isScalar(value) ? value.asText() : JsonTrees.write(value), path);
        } else if (field.getJavaType() == FieldDescriptor.JavaType.BYTE_STRING && !value.isNull() && !isBase64(value)) {
            throw ErrorKind.INVALID_ARGUMENT.because(
                    "the field " + path + " holds bytes: send them as a string in Base64");
        }
    }

    /// Returns whether protobuf's parser accepts a value as bytes. It accepts both the standard and
    /// the URL-safe alphabet, with any padding.
    private static boolean isBase64(JsonNode value) {
        if (!JsonTrees.isScalar(value)) {
            return false;
        }
        String text = value.asText();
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
        return ErrorKind.NOT_FOUND.because("there is no call " + cut(given) + hint(given, served) + " Possible: "
                + String.join(", ", beside.isEmpty() ? served : beside));
    }

    private static void checkEnum(EnumDescriptor type, String given, String path) {
        var values = type.getValues();
        if (values.stream().noneMatch(each -> given.equals(each.getName()) || given.equals("" + each.getNumber()))) {
            var names = values.stream().map(EnumValueDescriptor::getName).toList();
            throw refusal("unknown value " + cut(given) + " of " + path, given, names);
        }
    }

    /// Returns the error for a request that has a query parameter. All arguments belong in the
    /// body.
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
        return ErrorKind.INVALID_ARGUMENT.because(problem + hint(given, known) + all);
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
