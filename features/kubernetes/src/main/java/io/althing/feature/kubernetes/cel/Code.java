package io.althing.feature.kubernetes.cel;

import io.althing.platform.program.Steps;
import java.util.function.IntPredicate;

/// A compiled part of an expression.
record Code(CelType type, Body body) {
    private static final int NODE_STEPS = 5;

    interface Body {
        /// @param variables by the numbers that the compiler gave them
        Object run(Object[] variables, Steps steps);
    }

    Object run(Object[] variables, Steps steps) {
        steps.charge(NODE_STEPS);
        return body.run(variables, steps);
    }

    boolean isTrue(Object[] variables, Steps steps) {
        return as(Boolean.class, run(variables, steps));
    }

    /// Returns this, unless it cannot be of a kind.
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

    /// Returns `decisive` if one of the conditions has that value, even if others fail: `||` and
    /// `&&` are commutative.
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
