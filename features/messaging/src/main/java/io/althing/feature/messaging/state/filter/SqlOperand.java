package io.althing.feature.messaging.state.filter;

import io.althing.feature.messaging.state.model.Message;
import io.althing.store.module.AsciiCase;
import java.math.BigDecimal;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// One side of a comparison: a message property or a constant. Property values are strings, and are
/// compared as numbers or booleans if the other side has that type.
///
/// @param isExtended whether the rules of feature level 3 apply, which are RocketMQ's: a number may
///     have an exponent, and every text except `true` counts as false
record SqlOperand(Kind kind, String text, boolean isExtended) {
    enum Kind {
        PROPERTY,
        TEXT,
        NUMBER,
        BOOLEAN
    }

    /// The property name under which RocketMQ's filters refer to the tag of a message.
    private static final String TAG = "TAGS";

    private static final Pattern NUMBER = Pattern.compile("[+-]?[0-9]{1,40}(\\.[0-9]{1,40})?");

    private static final Pattern EXTENDED_NUMBER =
            Pattern.compile("[+-]?([0-9]{1,40}(\\.[0-9]{0,40})?|\\.[0-9]{1,40})([Ee][+-]?[0-9]{1,3})?");

    /// Returns the value of this operand for a message, or null if it is a property that the
    /// message does not have.
    @Nullable
    String of(Message message) {
        if (kind != Kind.PROPERTY) {
            return text;
        }
        String value = message.properties().get(text);
        return value == null && text.equals(TAG) && !message.tag().isEmpty() ? message.tag() : value;
    }

    /// Returns the value of this operand as a number, or null if it is missing or not a number.
    private @Nullable BigDecimal number(Message message) {
        String value = of(message);
        return value == null
                        || !(isExtended ? EXTENDED_NUMBER : NUMBER)
                                .matcher(value)
                                .matches()
                ? null
                : new BigDecimal(value);
    }

    Truth isEqual(SqlOperand other, Message message) {
        if (kind == Kind.NUMBER || other.kind == Kind.NUMBER) {
            return compares(other, message, order -> order == 0);
        }
        String one = of(message);
        String two = other.of(message);
        if (one == null || two == null) {
            return Truth.UNKNOWN;
        }
        boolean isBoolean = kind == Kind.BOOLEAN || other.kind == Kind.BOOLEAN;
        if (isBoolean && isExtended) {
            return Truth.of(isTrue(one) == isTrue(two));
        }
        // Use ASCII case folding. It is enough for TRUE and FALSE, and Unicode's rules can take quadratic time.
        return Truth.of(
                isBoolean
                        ? one.length() == two.length() && AsciiCase.lower(one).equals(AsciiCase.lower(two))
                        : one.equals(two));
    }

    private static boolean isTrue(String value) {
        return value.length() == "true".length() && AsciiCase.lower(value).equals("true");
    }

    /// Returns this number with the opposite sign.
    SqlOperand negated() {
        String digits = text.startsWith("-") || text.startsWith("+") ? text.substring(1) : text;
        return new SqlOperand(kind, text.startsWith("-") ? digits : "-" + digits, isExtended);
    }

    /// A comparison operator, expressed as a test on the result of `compareTo`.
    interface Order {
        /// Returns whether the operator holds for a result of `compareTo`, which is negative, 0 or
        /// positive.
        boolean fits(int order);
    }

    /// Compares two operands as numbers. The result is unknown if either is not a number.
    Truth compares(SqlOperand other, Message message, Order order) {
        var one = number(message);
        var two = other.number(message);
        return one == null || two == null ? Truth.UNKNOWN : Truth.of(order.fits(one.compareTo(two)));
    }
}
