package io.althing.protocol.consul.filter;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.althing.platform.program.Regex;
import io.althing.platform.program.Steps;
import io.althing.protocol.consul.http.ApiException;
import java.math.BigDecimal;

/// Implements the comparison operators of filter expressions.
final class FilterOperator {
    private static final int NUMBER_LENGTH_MAX = 40;

    private FilterOperator() {}

    /// Returns whether a value equals the expected text. A missing value equals the empty string,
    /// `0` and `false`.
    static boolean equal(JsonElement value, String expected) {
        return switch (value) {
            case JsonPrimitive number
            when number.isNumber() -> number.getAsBigDecimal().compareTo(number(expected)) == 0;
            case JsonPrimitive flag when flag.isBoolean() -> flag.getAsBoolean() == flag(expected);
            case JsonPrimitive text -> text.getAsString().equals(expected);
            case JsonElement any
            when any.isJsonNull() -> expected.isEmpty() || expected.equals("false") || expected.equals("0");
            default ->
                throw ApiException.badRequest("a list or an object cannot be compared with \"" + expected
                        + "\": use \"in\", \"contains\" or \"is empty\"");
        };
    }

    private static BigDecimal number(String text) {
        try {
            // Reject long numbers, because parsing takes quadratic time.
            return new BigDecimal(text.length() > NUMBER_LENGTH_MAX ? "" : text);
        } catch (NumberFormatException _) {
            throw ApiException.badRequest("a number cannot be compared with \"" + text + "\"");
        }
    }

    private static boolean flag(String text) {
        return switch (text) {
            case "true", "True", "TRUE", "t", "T", "1" -> true;
            case "false", "False", "FALSE", "f", "F", "0" -> false;
            default -> throw ApiException.badRequest("true or false cannot be compared with \"" + text + "\"");
        };
    }

    /// Returns whether `expected` is an element of a list, a key of an object, or a substring of a
    /// string.
    static boolean contains(JsonElement value, String expected) {
        return switch (value) {
            case JsonArray list -> list.asList().stream().anyMatch(element -> equal(element, expected));
            case JsonObject fields -> fields.has(expected);
            case JsonPrimitive text when text.isString() -> text.getAsString().contains(expected);
            case JsonElement any when any.isJsonNull() -> false;
            default ->
                throw ApiException.badRequest("\"in\" and \"contains\" cannot be applied to a number or a boolean");
        };
    }

    static boolean isEmpty(JsonElement value) {
        return switch (value) {
            case JsonArray list -> list.isEmpty();
            case JsonObject fields -> fields.isEmpty();
            case JsonPrimitive text when text.isString() -> text.getAsString().isEmpty();
            case JsonElement any when any.isJsonNull() -> true;
            default -> throw ApiException.badRequest("\"is empty\" cannot be applied to a number or a boolean");
        };
    }

    static boolean matches(JsonElement value, Regex pattern, Steps steps) {
        if (value instanceof JsonPrimitive text && text.isString()) {
            return pattern.isFoundIn(text.getAsString(), steps);
        }
        if (value.isJsonNull()) {
            return pattern.isFoundIn("", steps);
        }
        throw ApiException.badRequest("only texts can be compared with a regular expression");
    }
}
