package io.althing.format.hcl.syntax;

import io.althing.format.hcl.Location;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A reference in an expression: a name with the attributes and constant indexes that follow it,
/// such as `a.b[0].c`.
///
/// @param steps a string for each attribute, and a string or number for each index
public record Reference(String root, List<Value> steps, Location at) {
    /// Returns the expression as a reference, or empty if the expression is anything more than a
    /// plain reference.
    public static Optional<Reference> of(Expr expression) {
        return switch (expression) {
            case Expr.Variable variable -> Optional.of(new Reference(variable.name(), List.of(), variable.at()));
            case Expr.Member member -> of(member.target()).map(start -> start.then(Value.of(member.name())));
            case Expr.Index index
            when index.key() instanceof Expr.Literal key -> of(index.target()).map(start -> start.then(key.value()));
            default -> Optional.empty();
        };
    }

    /// Returns all references inside an expression, except those to variables that its own loops
    /// declare.
    public static List<Reference> in(Expr expression) {
        Optional<Reference> whole = of(expression);
        if (whole.isPresent()) {
            return whole.get().root.equals(Expr.Splat.ELEMENT) ? List.of() : List.of(whole.get());
        }
        List<Reference> found = new ArrayList<>();
        List<Expr> children = expression.children();
        for (int i = 0; i < children.size(); i++) {
            for (Reference reference : in(children.get(i))) {
                boolean bound = i > 0
                        && expression instanceof Expr.For loop
                        && (reference.root.equals(loop.valueName()) || reference.root.equals(loop.keyName()));
                if (!bound) {
                    found.add(reference);
                }
            }
        }
        return found;
    }

    /// Returns the root and the leading steps that are strings. For `a.b[0].c` that is `a` and `b`.
    public List<String> names() {
        return Stream.concat(
                        Stream.of(root),
                        steps.stream()
                                .takeWhile(step -> step.type().equals(Type.STRING))
                                .map(Value::asString))
                .toList();
    }

    private Reference then(Value step) {
        return new Reference(
                root, Stream.concat(steps.stream(), Stream.of(step)).toList(), at);
    }

    @Override
    public String toString() {
        return root
                + steps.stream()
                        .map(step -> step.type().equals(Type.STRING)
                                        && step.asString().matches("[A-Za-z_][\\w-]*")
                                ? "." + step.asString()
                                : "[" + step + "]")
                        .collect(Collectors.joining());
    }
}
