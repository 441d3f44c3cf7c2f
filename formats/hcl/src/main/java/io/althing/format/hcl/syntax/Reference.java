package io.althing.format.hcl.syntax;

import io.althing.format.hcl.Location;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A name with the attributes and constant indexes that follow it: `a.b[0].c`.
///
/// @param steps a string for each attribute, and a string or number for each index
public record Reference(String root, List<Value> steps, Location at) {
    /// Returns the reference if the whole expression is one, as in `depends_on`.
    public static Optional<Reference> of(Expr expression) {
        return switch (expression) {
            case Expr.Variable variable -> Optional.of(new Reference(variable.name(), List.of(), variable.at()));
            case Expr.Member member -> of(member.target()).map(start -> start.then(Value.of(member.name())));
            case Expr.Index index
            when index.key() instanceof Expr.Literal key -> of(index.target()).map(start -> start.then(key.value()));
            default -> Optional.empty();
        };
    }

    /// Returns all references in an expression, without those to the variables of its own loops.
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

    /// Returns the root and the strings that follow it, up to the first number.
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
