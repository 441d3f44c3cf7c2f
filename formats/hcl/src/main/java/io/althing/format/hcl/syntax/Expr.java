package io.althing.format.hcl.syntax;

import io.althing.format.hcl.Location;
import io.althing.format.hcl.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A node in the syntax tree of an expression. A quoted string without interpolation is parsed as a
/// [Literal].
public sealed interface Expr {
    /// Returns where the expression starts.
    Location at();

    /// A constant: a string, a number, a bool or `null`.
    record Literal(Value value, Location at) implements Expr {}

    /// A name without quotes, such as `var` in `var.region`.
    record Variable(String name, Location at) implements Expr {}

    /// An attribute access: `target.name`.
    record Member(Expr target, String name, Location at) implements Expr {}

    /// An index access: `target[key]`, or `target.0`.
    record Index(Expr target, Expr key, Location at) implements Expr {}

    /// A splat expression such as `source[*].name`, which evaluates `each` for every element of
    /// `source`. In `each`, the variable [#ELEMENT] stands for the current element.
    record Splat(Expr source, Expr each, Location at) implements Expr {
        /// The name of the variable for the current element. It is not a valid identifier, so it
        /// cannot clash with a name in a file.
        public static final String ELEMENT = "*";
    }

    /// A function call: `name(arguments)`.
    ///
    /// @param expand whether the last argument is followed by `...`, so that its elements become
    ///     separate arguments
    record Call(String name, List<Expr> arguments, boolean expand, Location at) implements Expr {}

    /// A unary operation: `-operand` or `!operand`.
    record Unary(String operator, Expr operand, Location at) implements Expr {}

    /// A binary operation: `left operator right`.
    record Binary(String operator, Expr left, Expr right, Location at) implements Expr {}

    /// A conditional: `condition ? then : otherwise`, or the `if` directive of a template.
    record Conditional(Expr condition, Expr then, Expr otherwise, Location at) implements Expr {}

    /// A tuple constructor: `[elements]`.
    record TupleOf(List<Expr> elements, Location at) implements Expr {}

    /// An object constructor: `{ key = value }`.
    record ObjectOf(List<Item> items, Location at) implements Expr {}

    /// One key and value in an object constructor. The parser turns a key that is an unquoted name
    /// into a string [Literal].
    record Item(Expr key, Expr value) {}

    /// A `for` expression: `[for keyName, valueName in source : value if condition]`.
    ///
    /// @param key the key expression of the form `{for ... : key => value}`, which builds an
    ///     object; null for the form that builds a tuple
    /// @param group whether the value is followed by `...`, which groups the values that have the
    ///     same key
    record For(
            @Nullable String keyName,
            String valueName,
            Expr source,
            @Nullable Expr key,
            Expr value,
            @Nullable Expr condition,
            boolean group,
            Location at)
            implements Expr {}

    /// A string with interpolations or directives. Its value is the concatenation of its parts.
    record Template(List<Expr> parts, Location at) implements Expr {}

    /// The `for` directive of a template. Its value is the concatenation of the strings that `loop`
    /// produces.
    record Join(For loop, Location at) implements Expr {}

    /// An expression in parentheses, `(inner)`, or a string that consists of one interpolation,
    /// `"${inner}"`. Both evaluate to the value of `inner`.
    record Group(Expr inner, Location at) implements Expr {}

    /// Returns the direct subexpressions.
    default List<Expr> children() {
        return switch (this) {
            case Literal _, Variable _ -> List.of();
            case Member member -> List.of(member.target());
            case Index index -> List.of(index.target(), index.key());
            case Splat splat -> List.of(splat.source(), splat.each());
            case Call call -> call.arguments();
            case Unary unary -> List.of(unary.operand());
            case Binary binary -> List.of(binary.left(), binary.right());
            case Conditional choice -> List.of(choice.condition(), choice.then(), choice.otherwise());
            case TupleOf tuple -> tuple.elements();
            case ObjectOf object ->
                object.items().stream()
                        .flatMap(item -> Stream.of(item.key(), item.value()))
                        .toList();
            case For loop -> {
                List<Expr> children = new ArrayList<>(List.of(loop.source(), loop.value()));
                Optional.ofNullable(loop.key()).ifPresent(children::add);
                Optional.ofNullable(loop.condition()).ifPresent(children::add);
                yield children;
            }
            case Template template -> template.parts();
            case Join join -> List.of(join.loop());
            case Group group -> List.of(group.inner());
        };
    }
}
