package io.althing.feature.kubernetes.cel;

import io.althing.feature.kubernetes.cel.CelValues.Unsigned;
import io.althing.store.data.Bytes;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.IntPredicate;
import java.util.function.LongBinaryOperator;

/// Defines the CEL operators for arithmetic and comparison, and the functions for optional values.
final class Operators {
    static final Set<String> COMPARISONS = Set.of("_==_", "_!=_", "_<_", "_<=_", "_>_", "_>=_");

    private Operators() {}

    static boolean areComparable(Class<?> left, Class<?> right) {
        return CelType.of(left).mayBe(right) || (CelValues.isNumber(left) && CelValues.isNumber(right));
    }

    static void addTo(CelFunctions all) {
        all.unary("!_", Boolean.class, Boolean.class, value -> !value);
        all.unary("-_", Long.class, Long.class, value -> Math.negateExact(value));
        all.unary("-_", Double.class, Double.class, value -> -value);
        all.add(
                "_==_",
                Boolean.class,
                given -> CelValues.areEqual(given.any(0), given.any(1), given.steps()),
                Object.class,
                Object.class);
        all.add(
                "_!=_",
                Boolean.class,
                given -> !CelValues.areEqual(given.any(0), given.any(1), given.steps()),
                Object.class,
                Object.class);
        Map.<String, IntPredicate>of(
                        "_<_",
                        sign -> sign < 0,
                        "_<=_",
                        sign -> sign <= 0,
                        "_>_",
                        sign -> sign > 0,
                        "_>=_",
                        sign -> sign >= 0)
                .forEach((name, test) -> all.binary(
                        name,
                        Object.class,
                        Object.class,
                        Boolean.class,
                        (left, right) -> test.test(CelValues.compare(left, right))));
        integers(all, "_+_", Math::addExact, BigInteger::add);
        integers(all, "_-_", Math::subtractExact, BigInteger::subtract);
        integers(all, "_*_", Math::multiplyExact, BigInteger::multiply);
        integers(all, "_/_", Math::divideExact, BigInteger::divide);
        integers(all, "_%_", (left, right) -> left % right, BigInteger::remainder);
        all.binary("_+_", Double.class, Double.class, Double.class, (left, right) -> left + right);
        all.binary("_-_", Double.class, Double.class, Double.class, (left, right) -> left - right);
        all.binary("_*_", Double.class, Double.class, Double.class, (left, right) -> left * right);
        all.binary("_/_", Double.class, Double.class, Double.class, (left, right) -> left / right);
        all.unary("optional.of", Object.class, Optional.class, Optional::of);
        all.unary(
                "optional.ofNonZeroValue",
                Object.class,
                Optional.class,
                value -> Optional.of(value).filter(each -> !isZero(each)));
        all.add("optional.none", Optional.class, _ -> Optional.empty());
        all.unary(".hasValue", Optional.class, Boolean.class, value -> !value.isEmpty());
        all.unary(
                ".value",
                Optional.class,
                Object.class,
                value -> ((Optional<?>) value).orElseThrow(() -> new CelException("optional.none() dereference")));
    }

    private static void integers(
            CelFunctions all,
            String name,
            LongBinaryOperator signed,
            BiFunction<BigInteger, BigInteger, BigInteger> unsigned) {
        all.binary(name, Long.class, Long.class, Long.class, signed::applyAsLong);
        all.binary(
                name,
                Unsigned.class,
                Unsigned.class,
                Unsigned.class,
                (left, right) -> Conversions.unsigned(
                        unsigned.apply(new BigInteger(left.toString()), new BigInteger(right.toString()))));
    }

    private static boolean isZero(Object value) {
        return switch (value) {
            case List<?> list -> list.isEmpty();
            case Map<?, ?> map -> map.isEmpty();
            default ->
                List.of("", 0L, 0.0, false, new Unsigned(0), Bytes.EMPTY, Duration.ZERO, CelValues.Null.NULL)
                        .contains(value);
        };
    }
}
