package io.althing.protocol.consul.filter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.NumericNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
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
    static boolean equal(JsonNode value, String expected) {
        return switch (value) {
            case NumericNode number ->
                number.decimalValue()
                                .compareTo(number.decimalValue().scale() == 0 ? integer(expected) : number(expected))
                        == 0;
            case BooleanNode flag -> flag.asBoolean() == flag(expected);
            case TextNode text -> text.asText().equals(expected);
            case NullNode _ -> expected.matches("|0|false|False|FALSE|f|F");
            default ->
                throw ApiException.badRequest("a list or an object cannot be compared with \"" + expected
                        + "\": use \"in\", \"contains\" or \"is empty\"");
        };
    }

    /// Parses an integer as Go does, where `0x50` and `0120` both mean 80.
    private static BigDecimal integer(String text) {
        try {
            return BigDecimal.valueOf(Long.decode(text));
        } catch (NumberFormatException _) {
            throw ApiException.badRequest("an integer cannot be compared with \"" + text + "\"");
        }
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
    static boolean contains(JsonNode value, String expected) {
        return switch (value) {
            case ArrayNode list -> list.valueStream().anyMatch(element -> equal(element, expected));
            case ObjectNode fields -> fields.has(expected);
            case TextNode text -> text.asText().contains(expected);
            case NullNode _ -> expected.isEmpty();
            default ->
                throw ApiException.badRequest("\"in\" and \"contains\" cannot be applied to a number or a boolean");
        };
    }

    static boolean isEmpty(JsonNode value) {
        return switch (value) {
            case ArrayNode list -> list.isEmpty();
            case ObjectNode fields -> fields.isEmpty();
            case TextNode text -> text.asText().isEmpty();
            case NullNode _ -> true;
            default -> throw ApiException.badRequest("\"is empty\" cannot be applied to a number or a boolean");
        };
    }

    static boolean matches(JsonNode value, Regex pattern, Steps steps) {
        if (value instanceof JsonNode text && text.isTextual()) {
            return pattern.isFoundIn(text.asText(), steps);
        }
        if (value.isNull()) {
            return pattern.isFoundIn("", steps);
        }
        throw ApiException.badRequest("only texts can be compared with a regular expression");
    }
}
