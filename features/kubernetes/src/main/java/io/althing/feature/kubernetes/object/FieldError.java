package io.althing.feature.kubernetes.object;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;
import java.util.stream.Collectors;

/// One validation error of an object, which becomes a cause in the `Status` of the response.
///
/// @param reason the type of the error, such as `FieldValueRequired`
/// @param field the path of the field, such as `spec.containers[0].image`
public record FieldError(String reason, String field, String message) {
    private static final int SHOWN_MAX = 300;

    public static FieldError required(String field, String detail) {
        return new FieldError("FieldValueRequired", field, join("Required value", detail));
    }

    /// Returns the error for an invalid value.
    ///
    /// @param value the value to show: a string, a number or a JSON node
    public static FieldError invalid(String field, Object value, String detail) {
        return new FieldError("FieldValueInvalid", field, join("Invalid value: " + show(value), detail));
    }

    public static FieldError wrongType(String field, Object value, String detail) {
        return new FieldError("FieldValueTypeInvalid", field, join("Invalid value: " + show(value), detail));
    }

    public static FieldError unsupported(String field, Object value, List<?> supported) {
        String all = supported.stream().map(FieldError::show).collect(Collectors.joining(", "));
        return new FieldError(
                "FieldValueNotSupported", field, "Unsupported value: " + show(value) + ": supported values: " + all);
    }

    public static FieldError duplicate(String field, Object value) {
        return new FieldError("FieldValueDuplicate", field, "Duplicate value: " + show(value));
    }

    public static FieldError notFound(String field, Object value) {
        return new FieldError("FieldValueNotFound", field, "Not found: " + show(value));
    }

    public static FieldError forbidden(String field, String detail) {
        return new FieldError("FieldValueForbidden", field, join("Forbidden", detail));
    }

    public static FieldError tooLong(String field, long bytesMax) {
        return new FieldError("FieldValueTooLong", field, "Too long: may not be more than " + bytesMax + " bytes");
    }

    public static FieldError tooMany(String field, long count, long countMax) {
        return new FieldError(
                "FieldValueTooMany", field, "Too many: " + count + ": must have at most " + countMax + " items");
    }

    private static String join(String first, String detail) {
        return detail.isEmpty() ? first : first + ": " + detail;
    }

    private static String show(Object value) {
        String text = (value instanceof String string ? JsonNodeFactory.instance.textNode(string) : value).toString();
        return text.length() > SHOWN_MAX ? text.substring(0, SHOWN_MAX) + "..." : text;
    }

    @Override
    public String toString() {
        return field + ": " + message;
    }
}
