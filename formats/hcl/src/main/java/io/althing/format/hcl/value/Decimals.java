package io.althing.format.hcl.value;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;

/// Implements Terraform's arithmetic, which rounds to binary floating-point numbers with 512
/// significant bits.
///
/// Each number is stored as the shortest decimal that identifies the binary number. With plain
/// decimal arithmetic, a quotient would differ from Terraform's in its last digits, and Terraform
/// would plan a change.
public final class Decimals {
    private static final int BITS = 512;
    private static final int MAX_DIGITS = 157;
    private static final int MAX_EXPONENT = 1000;

    private Decimals() {}

    /// Parses a decimal number.
    ///
    /// @throws ValueException if `text` is not a number, or is outside the supported range
    public static BigDecimal parse(String text) {
        try {
            if (text.length() <= 2 * MAX_EXPONENT && text.chars().allMatch(c -> c < 128)) {
                return canonical(new BigDecimal(text));
            }
            throw new NumberFormatException();
        } catch (NumberFormatException e) {
            throw new ValueException("a number is required, and this string is not one");
        }
    }

    static BigDecimal canonical(BigDecimal number) {
        if (number.signum() != 0 && Math.abs((long) number.precision() - number.scale()) > MAX_EXPONENT) {
            throw new ValueException("numbers beyond 1e1000 and below 1e-1000 are not supported");
        }
        BigDecimal stripped = number.scale() == 0 ? number : number.stripTrailingZeros();
        return stripped.scale() < 0 ? stripped.setScale(0) : stripped;
    }

    /// Returns the sum, rounded as Terraform rounds it.
    public static BigDecimal add(BigDecimal left, BigDecimal right) {
        return shortest(binary(binary(left).add(binary(right))));
    }

    /// Returns the product, rounded as Terraform rounds it.
    public static BigDecimal multiply(BigDecimal left, BigDecimal right) {
        return shortest(binary(binary(left).multiply(binary(right))));
    }

    /// Returns the quotient, rounded as Terraform rounds it.
    ///
    /// @throws ValueException if `right` is zero
    public static BigDecimal divide(BigDecimal left, BigDecimal right) {
        if (right.signum() == 0) {
            throw new ValueException("division by zero is not supported");
        }
        return shortest(quotient(binary(left), binary(right)));
    }

    /// Returns the remainder of `left / right`, with the sign of `left`. Returns `left` if `right`
    /// is zero.
    public static BigDecimal remainder(BigDecimal left, BigDecimal right) {
        if (right.signum() == 0) {
            return left;
        }
        return add(
                left,
                multiply(right, divide(left, right).setScale(0, RoundingMode.DOWN))
                        .negate());
    }

    /// Rounds `number` to 512 significant bits, and returns the exact decimal value of the result.
    public static BigDecimal binary(BigDecimal number) {
        return isSmallInteger(number) ? number : quotient(number, BigDecimal.ONE);
    }

    private static boolean isSmallInteger(BigDecimal number) {
        return number.scale() == 0 && number.unscaledValue().bitLength() <= BITS;
    }

    private static BigDecimal quotient(BigDecimal left, BigDecimal right) {
        int scale = Math.max(left.scale(), right.scale());
        BigInteger top = left.setScale(scale).unscaledValue().abs();
        BigInteger bottom = right.setScale(scale).unscaledValue().abs();
        if (top.signum() == 0) {
            return BigDecimal.ZERO;
        }
        int shift = BITS + 2 - top.bitLength() + bottom.bitLength();
        BigInteger[] division =
                top.shiftLeft(Math.max(shift, 0)).divideAndRemainder(bottom.shiftLeft(Math.max(-shift, 0)));
        int extra = division[0].bitLength() - BITS;
        BigInteger mantissa = division[0].shiftRight(extra);
        boolean aboveHalf = division[1].signum() != 0 || division[0].getLowestSetBit() < extra - 1;
        if (division[0].testBit(extra - 1) && (aboveHalf || mantissa.testBit(0))) {
            mantissa = mantissa.add(BigInteger.ONE);
        }
        int exponent = extra - shift;
        BigDecimal exact = exponent >= 0
                ? new BigDecimal(mantissa.shiftLeft(exponent))
                : new BigDecimal(mantissa.multiply(BigInteger.valueOf(5).pow(-exponent)), -exponent);
        return left.signum() == right.signum() ? exact : exact.negate();
    }

    private static BigDecimal shortest(BigDecimal exact) {
        if (isSmallInteger(exact)) {
            return exact;
        }
        // There is no need to try fewer digits. If a shorter decimal identifies the number, the extra digits round
        // to zeros, which `canonical` strips.
        for (int digits = MAX_DIGITS - 5; digits < MAX_DIGITS; digits++) {
            BigDecimal rounded = exact.round(new MathContext(digits, RoundingMode.HALF_EVEN));
            if (binary(rounded).compareTo(exact) == 0) {
                return canonical(rounded);
            }
        }
        return canonical(exact.round(new MathContext(MAX_DIGITS)));
    }
}
