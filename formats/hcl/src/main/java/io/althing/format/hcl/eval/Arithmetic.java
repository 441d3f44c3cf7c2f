package io.althing.format.hcl.eval;

import io.althing.format.hcl.value.Coercion;
import io.althing.format.hcl.value.Decimals;
import io.althing.format.hcl.value.Equality;
import io.althing.format.hcl.value.Refinement;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import java.math.BigDecimal;

/// Evaluates the arithmetic operators, the comparisons, and the unary operators `-` and `!`.
final class Arithmetic {
    private Arithmetic() {}

    static Value unary(String operator, Value operand) {
        Type type = operator.equals("!") ? Type.BOOL : Type.NUMBER;
        Value value = Coercion.convert(operand, type);
        if (!value.isKnown()) {
            return value.unrefined().neverNull();
        }
        return (operator.equals("!")
                        ? Value.of(!value.asBool())
                        : Value.of(value.asNumber().negate()))
                .sensitiveIf(value.isSensitive());
    }

    static Value binary(String operator, Value left, Value right) {
        Value result = switch (operator) {
            case "==" -> Equality.of(left.unmarked(), right.unmarked());
            case "!=" -> unary("!", Equality.of(left.unmarked(), right.unmarked()));
            default -> numeric(operator, Coercion.convert(left, Type.NUMBER), Coercion.convert(right, Type.NUMBER));
        };
        return result.sensitiveIf(left.containsSensitive() || right.containsSensitive());
    }

    private static Value numeric(String operator, Value first, Value second) {
        if (!first.isKnown() || !second.isKnown()) {
            if ("+-*/%".contains(operator)) {
                return Value.unknown(Type.NUMBER, Refinement.NOT_NULL);
            }
            boolean isLess = Refinement.of(first).isBelow(Refinement.of(second));
            return isLess || Refinement.of(second).isBelow(Refinement.of(first))
                    ? Value.of(isLess == operator.startsWith("<"))
                    : Value.unknown(Type.BOOL, Refinement.NOT_NULL);
        }
        BigDecimal left = first.asNumber();
        BigDecimal right = second.asNumber();
        return switch (operator) {
            case "+" -> Value.of(Decimals.add(left, right));
            case "-" -> Value.of(Decimals.add(left, right.negate()));
            case "*" -> Value.of(Decimals.multiply(left, right));
            case "/" -> Value.of(Decimals.divide(left, right));
            case "%" -> Value.of(Decimals.remainder(left, right));
            case "<" -> Value.of(left.compareTo(right) < 0);
            case "<=" -> Value.of(left.compareTo(right) <= 0);
            case ">" -> Value.of(left.compareTo(right) > 0);
            case ">=" -> Value.of(left.compareTo(right) >= 0);
            default -> throw new IllegalArgumentException(operator);
        };
    }
}
