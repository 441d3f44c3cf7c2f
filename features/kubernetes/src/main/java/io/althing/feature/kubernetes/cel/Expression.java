package io.althing.feature.kubernetes.cel;

import java.util.List;

/// The syntax tree. Operators are calls of functions such as `_+_`.
sealed interface Expression {
    record Literal(Object value) implements Expression {}

    record Name(String name) implements Expression {}

    record Select(Expression operand, String field, boolean isOptional) implements Expression {}

    record Index(Expression operand, Expression key, boolean isOptional) implements Expression {}

    /// @param function begins with a dot if the first argument is the receiver
    record Call(String function, List<Expression> arguments) implements Expression {}

    /// @param isOptional whether the value is an optional, which is left out if it is empty
    record Element(Expression key, Expression value, boolean isOptional) {}

    /// @param isMap if false, the keys have no meaning
    record Aggregate(List<Element> elements, boolean isMap) implements Expression {}
}
