package io.althing.feature.kubernetes.cel;

import java.util.List;

/// The syntax tree. Operators are calls of functions such as `_+_`.
sealed interface CelExpression {
    record Literal(Object value) implements CelExpression {}

    record Name(String name) implements CelExpression {}

    record Select(CelExpression operand, String field, boolean isOptional) implements CelExpression {}

    record Index(CelExpression operand, CelExpression key, boolean isOptional) implements CelExpression {}

    /// @param function begins with a dot if the first argument is the receiver
    record Call(String function, List<CelExpression> arguments) implements CelExpression {}

    /// @param isOptional whether the value is an optional, which is left out if it is empty
    record Element(CelExpression key, CelExpression value, boolean isOptional) {}

    /// @param isMap if false, the keys have no meaning
    record Aggregate(List<Element> elements, boolean isMap) implements CelExpression {}
}
