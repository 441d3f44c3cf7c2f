package io.althing.feature.kubernetes.cel;

import java.util.List;

/// A node in the syntax tree of a CEL expression. Operators are represented as calls of functions
/// such as `_+_`.
sealed interface CelExpression {
    record Literal(Object value) implements CelExpression {}

    record Name(String name) implements CelExpression {}

    record Select(CelExpression operand, String field, boolean isOptional) implements CelExpression {}

    record Index(CelExpression operand, CelExpression key, boolean isOptional) implements CelExpression {}

    /// A call of a function, a method or an operator.
    ///
    /// @param function the name; for a method it begins with a dot, and the first argument is the
    ///     receiver
    record Call(String function, List<CelExpression> arguments) implements CelExpression {}

    /// One element of a list literal or a map literal.
    ///
    /// @param isOptional whether the value is an optional; the element is then left out if the
    ///     optional is empty
    record Element(CelExpression key, CelExpression value, boolean isOptional) {}

    /// A list literal or a map literal.
    ///
    /// @param isMap false for a list, whose elements' keys are ignored
    record Aggregate(List<Element> elements, boolean isMap) implements CelExpression {}
}
