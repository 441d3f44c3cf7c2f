package io.althing.format.hcl.eval;

import io.althing.format.hcl.Diagnostics;
import io.althing.format.hcl.syntax.Expr;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/// Parses the `type` argument of a variable, such as `list(object({ port = optional(number, 80)
/// }))`.
public final class TypeConstraints {
    private TypeConstraints() {}

    /// Returns the type that an expression describes. An invalid part is reported to `diagnostics`
    /// and treated as `any`.
    public static Type parse(Expr expression, Diagnostics diagnostics) {
        if (expression instanceof Expr.Variable variable) {
            Type type = Map.ofEntries(
                            Map.entry("string", Type.STRING),
                            Map.entry("number", Type.NUMBER),
                            Map.entry("bool", Type.BOOL),
                            Map.entry("any", Type.DYNAMIC),
                            Map.entry("list", new Type.ListOf(Type.DYNAMIC)),
                            Map.entry("map", new Type.MapOf(Type.DYNAMIC)))
                    .get(variable.name());
            if (type != null) {
                return type;
            }
        }
        if (expression instanceof Expr.Call call && call.arguments().size() == 1) {
            Expr argument = call.arguments().getFirst();
            return switch (call.name()) {
                case "list" -> new Type.ListOf(parse(argument, diagnostics));
                case "set" -> new Type.SetOf(parse(argument, diagnostics));
                case "map" -> new Type.MapOf(parse(argument, diagnostics));
                case String name
                when name.equals("tuple") && argument instanceof Expr.TupleOf tuple ->
                    new Type.TupleOf(tuple.elements().stream()
                            .map(element -> parse(element, diagnostics))
                            .toList());
                case String name
                when name.equals("object") && argument instanceof Expr.ObjectOf object -> object(object, diagnostics);
                default -> invalid(expression, diagnostics);
            };
        }
        return invalid(expression, diagnostics);
    }

    private static Type invalid(Expr expression, Diagnostics diagnostics) {
        diagnostics.error(
                expression.at(),
                "expected a type without quotes: string, number, bool, any, list(T), set(T), map(T), "
                        + "tuple([T]) or object({ name = T })");
        return Type.DYNAMIC;
    }

    private static Type object(Expr.ObjectOf object, Diagnostics diagnostics) {
        Map<String, Type> attributes = new HashMap<>();
        Map<String, Value> optional = new HashMap<>();
        for (Expr.Item item : object.items()) {
            if (!(item.key() instanceof Expr.Literal key) || !key.value().type().equals(Type.STRING)) {
                diagnostics.error(item.key().at(), "expected the name of an attribute");
            } else if (item.value() instanceof Expr.Call call
                    && call.name().equals("optional")
                    && (call.arguments().size() == 1 || call.arguments().size() == 2)) {
                Type type = parse(call.arguments().getFirst(), diagnostics);
                attributes.put(key.value().asString(), type);
                optional.put(
                        key.value().asString(),
                        call.arguments().size() == 1
                                ? Value.NULL
                                : new Evaluator(Bindings.NONE, Path.of(""))
                                        .evaluate(call.arguments().getLast(), type, diagnostics));
            } else {
                attributes.put(key.value().asString(), parse(item.value(), diagnostics));
            }
        }
        return new Type.ObjectOf(attributes, Map.copyOf(optional));
    }
}
