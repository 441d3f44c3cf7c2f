package io.althing.feature.kubernetes.cel;

import io.althing.platform.program.Steps;
import java.util.function.IntPredicate;

/// A compiled part of an expression.
record Code(CelType type, Body body) {
    private static final int NODE_STEPS = 5;

    interface Body {
        /// Evaluates this part of the expression.
        ///
        /// @param variables the values of the variables, at the indexes that the compiler has
        ///     assigned
        Object run(Object[] variables, Steps steps);
    }

    Object run(Object[] variables, Steps steps) {
        steps.charge(NODE_STEPS);
        return body.run(variables, steps);
    }

    boolean isTrue(Object[] variables, Steps steps) {
        return as(Boolean.class, run(variables, steps));
    }

    /// Returns this code if its static type may be `kind`, and throws a [CelException] otherwise.
    Code expecting(Class<?> kind) {
        if (!type.mayBe(kind)) {
            throw new CelException(
                    "expected type '" + CelValues.nameOf(kind) + "' but found '" + CelValues.nameOf(type.kind()) + "'");
        }
        return this;
    }

    static <T> T as(Class<T> kind, Object value) {
        if (!kind.isInstance(value)) {
            throw new CelException("no such overload: expected " + CelValues.nameOf(kind) + " but found "
                    + CelValues.nameOf(CelValues.kindOf(value)));
        }
        return kind.cast(value);
    }

    /// Evaluates `||` (`decisive` is true) or `&&` (`decisive` is false) over several conditions.
    /// One condition with the decisive value determines the result even if other conditions throw,
    /// because these operators are commutative in CEL.
    static boolean decide(boolean decisive, int count, IntPredicate condition, Steps steps) {
        CelException failure = null;
        for (int i = 0; i < count; i++) {
            try {
                if (condition.test(i) == decisive) {
                    return decisive;
                }
            } catch (CelException e) {
                steps.charge(500);
                failure = failure == null ? e : failure;
            }
        }
        if (failure != null) {
            throw failure;
        }
        return !decisive;
    }
}
