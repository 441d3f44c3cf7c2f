package io.althing.feature.messaging.state.filter;

import io.althing.feature.messaging.state.model.Message;
import io.althing.store.module.AsciiCase;
import java.math.BigDecimal;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// One side of a comparison: a property, or a constant. Properties are texts; they are compared as the
/// other side is.
record SqlOperand(Kind kind, String text) {
    enum Kind {
        PROPERTY,
        TEXT,
        NUMBER,
        BOOLEAN
    }

    /// RocketMQ's name for the tag.
    private static final String TAG = "TAGS";

    private static final Pattern NUMBER = Pattern.compile("[+-]?[0-9]{1,40}(\\.[0-9]{1,40})?");

    /// Returns null if the message does not have the property.
    @Nullable
    String of(Message message) {
        if (kind != Kind.PROPERTY) {
            return text;
        }
        String value = message.properties().get(text);
        return value == null && text.equals(TAG) && !message.tag().isEmpty() ? message.tag() : value;
    }

    /// Returns null if it is no number.
    private @Nullable BigDecimal number(Message message) {
        String value = of(message);
        return value == null || !NUMBER.matcher(value).matches() ? null : new BigDecimal(value);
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
        // Only ASCII letters have the lower case of TRUE or FALSE, and Unicode's rules can take quadratic time.
        return Truth.of(
                isBoolean
                        ? one.length() == two.length() && AsciiCase.lower(one).equals(AsciiCase.lower(two))
                        : one.equals(two));
    }

    /// What a comparison of two numbers must be.
    interface Order {
        /// @param order negative, 0 or positive
        boolean fits(int order);
    }

    /// Compares numbers.
    Truth compares(SqlOperand other, Message message, Order order) {
        var one = number(message);
        var two = other.number(message);
        return one == null || two == null ? Truth.UNKNOWN : Truth.of(order.fits(one.compareTo(two)));
    }
}
