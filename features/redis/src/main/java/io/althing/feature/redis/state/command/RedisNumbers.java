package io.althing.feature.redis.state.command;

import io.althing.feature.redis.state.data.CommandException;
import io.althing.store.data.Bytes;
import io.althing.store.data.WorkBudget;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses and adds numbers in the same way as Redis.
public final class RedisNumbers {
    static final String NOT_A_FLOAT = "ERR value is not a valid float";

    private static final Pattern DECIMAL = Pattern.compile("[+-]?+(\\d++\\.?+\\d*+|\\.\\d++)([eE][+-]?+\\d{1,4}+)?+");
    private static final Pattern INFINITY = Pattern.compile("(?i)[+-]?inf(inity)?");
    private static final Pattern NOT_ZERO = Pattern.compile("[-+.0]*+[1-9]");
    private static final int INTEGER_LENGTH_MAX = 20;
    private static final int FLOAT_LENGTH_MAX = 400;

    /// The mantissa size of C's `long double` on x86, the type in which Redis increments floats.
    private static final int MANTISSA_BITS = 64;

    private static final int PRINTED_DECIMALS = 17;
    private static final int STEPS_PER_DIGIT = 20;

    private RedisNumbers() {}

    /// Parses an integer. Returns null unless the text is exactly what Redis would print for that
    /// integer.
    public static @Nullable Long integerOf(Bytes text) {
        if (text.isEmpty() || text.length() > INTEGER_LENGTH_MAX) {
            return null;
        }
        // Avoid Long.parseLong, because the stack trace of its exception costs as much as a thousand script steps.
        byte[] digits = text.array();
        long sign = digits[0] == '-' ? -1 : 1;
        long value = 0;
        for (int i = sign < 0 ? 1 : 0; i < digits.length; i++) {
            value = value * 10 + sign * (digits[i] - '0');
        }
        // A non-digit or an overflow yields a number whose text differs from the input.
        return bytesOf(value).equals(text) ? value : null;
    }

    static Bytes bytesOf(long value) {
        return Bytes.utf8(Long.toString(value));
    }

    static long add(long one, long other) {
        try {
            return Math.addExact(one, other);
        } catch (ArithmeticException _) {
            throw new CommandException("ERR increment or decrement would overflow");
        }
    }

    /// Parses a floating-point number, or returns NaN if the text is not a number.
    static double realOf(String text) {
        if (INFINITY.matcher(text).matches()) {
            return text.startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
        }
        double value = decimalOf(text);
        return Double.isInfinite(value) ? Double.NaN : value;
    }

    private static double decimalOf(String text) {
        return text.length() <= FLOAT_LENGTH_MAX && DECIMAL.matcher(text).matches()
                ? Double.parseDouble(text)
                : Double.NaN;
    }

    /// Works like [#realOf] for the bound of a range, which may be too large for a `double`.
    static double boundOf(String text) {
        return Double.isNaN(realOf(text)) ? decimalOf(text) : realOf(text);
    }

    /// Works like [#realOf] for a score, which must not be so small that it would become 0.
    static double scoreOf(String text) {
        double value = realOf(text);
        return value == 0 && NOT_ZERO.matcher(text).lookingAt() ? Double.NaN : value;
    }

    /// Returns the sum of two texts that [#realOf] accepts, with the digits that Redis prints.
    static Bytes addFloats(String one, String other, WorkBudget budget) {
        budget.step(1_000 + STEPS_PER_DIGIT * (digitsOf(one) + digitsOf(other)));
        if (!Double.isFinite(realOf(one) + realOf(other))) {
            throw new CommandException("ERR increment would produce NaN or Infinity");
        }
        BigDecimal sum = rounded(extended(one).add(extended(other))).setScale(PRINTED_DECIMALS, RoundingMode.HALF_EVEN);
        return Bytes.utf8(sum.stripTrailingZeros().toPlainString());
    }

    /// Estimates how many digits the exact value of a number has.
    private static long digitsOf(String text) {
        double value = realOf(text);
        return (long) text.length() + (value == 0 ? 0 : Math.abs(Math.getExponent(value)));
    }

    private static BigDecimal extended(String text) {
        return realOf(text) == 0 ? BigDecimal.ZERO : rounded(new BigDecimal(text));
    }

    /// Rounds to the nearest number whose binary mantissa has [#MANTISSA_BITS] bits.
    private static BigDecimal rounded(BigDecimal value) {
        if (value.signum() == 0) {
            return value;
        }
        int shift = MANTISSA_BITS + 4 * Math.max(0, value.scale());
        shift -= value.abs().multiply(powerOfTwo(shift)).toBigInteger().bitLength() - MANTISSA_BITS;
        return value.multiply(powerOfTwo(shift))
                .setScale(0, RoundingMode.HALF_EVEN)
                .multiply(powerOfTwo(-shift));
    }

    private static BigDecimal powerOfTwo(int exponent) {
        return exponent >= 0 ? BigDecimal.TWO.pow(exponent) : new BigDecimal("0.5").pow(-exponent);
    }
}
