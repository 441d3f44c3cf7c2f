package io.althing.feature.redis.state.reply;

import java.math.BigDecimal;

/// Formats a number as Redis does: with the fewest digits that parse back to the same number.
public final class DoubleText {
    private static final double INTEGER_MAX = 0x1p62;

    private DoubleText() {}

    public static String of(double value) {
        if (Double.isNaN(value)) {
            return "nan";
        } else if (Double.isInfinite(value)) {
            return value > 0 ? "inf" : "-inf";
        } else if (value == 0) {
            return 1 / value < 0 ? "-0" : "0";
        } else if (value == Math.rint(value) && Math.abs(value) <= INTEGER_MAX) {
            return Long.toString((long) value);
        }
        BigDecimal decimal = BigDecimal.valueOf(value).stripTrailingZeros();
        int exponent = decimal.precision() - decimal.scale() - 1;
        boolean isPlain = decimal.scale() <= 0
                ? exponent < decimal.precision() + 7
                : decimal.scale() < 7 || Math.abs(exponent) < 4;
        return isPlain
                ? decimal.toPlainString()
                : decimal.movePointLeft(exponent).stripTrailingZeros().toPlainString()
                        + (exponent < 0 ? "e" : "e+")
                        + exponent;
    }
}
