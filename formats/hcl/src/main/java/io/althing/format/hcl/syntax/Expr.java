package io.althing.format.hcl.syntax;

import io.althing.format.hcl.Location;
import io.althing.format.hcl.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An expression. A quoted string without interpolation is a [Literal].
public sealed interface Expr {
    /// Returns where the expression starts.
    Location at();

    /// A string, number, bool or `null`.
    record Literal(Value value, Location at) implements Expr {}

    /// A bare name.
    record Variable(String name, Location at) implements Expr {}

    /// `target.name`.
    record Member(Expr target, String name, Location at) implements Expr {}

    /// `target[key]`, or `target.0`.
    record Index(Expr target, Expr key, Location at) implements Expr {}

    /// `source[*].rest`. In `each`, the variable [#ELEMENT] stands for an element of `source`.
    record Splat(Expr source, Expr each, Location at) implements Expr {
        /// A name that no file can spell.
        public static final String ELEMENT = "*";
    }

    /// `name(arguments)`; `expand` says that the last argument is followed by `...`.
    record Call(String name, List<Expr> arguments, boolean expand, Location at) implements Expr {}

    /// `-operand` or `!operand`.
    record Unary(String operator, Expr operand, Location at) implements Expr {}

    /// `left operator right`.
    record Binary(String operator, Expr left, Expr right, Location at) implements Expr {}

    /// `condition ? then : otherwise`, or a template's `if`.
    record Conditional(Expr condition, Expr then, Expr otherwise, Location at) implements Expr {}

    /// `[elements]`.
    record TupleOf(List<Expr> elements, Location at) implements Expr {}

    /// `{ key = value }`.
    record ObjectOf(List<Item> items, Location at) implements Expr {}

    /// An item of an object. A bare name as key has become a [Literal].
    record Item(Expr key, Expr value) {}

    /// `[for keyName, valueName in source : value if condition]`, or with `key` the form that
    /// makes an object; `group` says that the value is followed by `...`.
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

    /// A string that is joined from parts.
    record Template(List<Expr> parts, Location at) implements Expr {}

    /// A template's `for`: the strings that `loop` gives, joined.
    record Join(For loop, Location at) implements Expr {}

    /// `(inner)`, or `"${inner}"`.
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
