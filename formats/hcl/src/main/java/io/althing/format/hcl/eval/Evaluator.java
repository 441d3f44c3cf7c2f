package io.althing.format.hcl.eval;

import io.althing.format.hcl.Diagnostics;
import io.althing.format.hcl.syntax.Expr;
import io.althing.format.hcl.syntax.Reference;
import io.althing.format.hcl.value.Coercion;
import io.althing.format.hcl.value.Refinement;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Evaluates HCL expressions with a fixed set of names in scope. Immutable and thread-safe.
public final class Evaluator {
    private final Bindings bindings;
    private final Map<String, Value> variables;
    private final Surroundings surroundings;

    /// Creates an evaluator whose file functions resolve relative paths against `baseDirectory`.
    public Evaluator(Bindings bindings, Path baseDirectory) {
        this(bindings, Map.of(), new Surroundings(baseDirectory, false, 0));
    }

    Evaluator(Bindings bindings, Map<String, Value> variables, Surroundings surroundings) {
        this.bindings = bindings;
        this.variables = variables;
        this.surroundings = surroundings;
    }

    /// Evaluates an expression that has no references.
    public static Value constant(Expr expression, Diagnostics diagnostics) {
        return new Evaluator(Bindings.NONE, Path.of("")).evaluate(expression, diagnostics);
    }

    /// Returns a copy of this evaluator with the additional variable `name`. The variable hides a
    /// binding of the same name.
    public Evaluator with(String name, Value value) {
        Map<String, Value> more = new HashMap<>(variables);
        more.put(name, value);
        return new Evaluator(bindings, more, surroundings);
    }

    /// Returns a copy of this evaluator with planning mode on or off. In planning mode,
    /// `timestamp()` and `uuid()` return unknown values.
    public Evaluator planning(boolean planning) {
        return new Evaluator(bindings, variables, new Surroundings(surroundings.directory(), planning, 0));
    }

    /// Returns the value of an expression. Errors are added to `diagnostics` rather than thrown,
    /// and a subexpression with an error evaluates to an unknown value.
    public Value evaluate(Expr expression, Diagnostics diagnostics) {
        try {
            return compute(expression, diagnostics);
        } catch (ValueException e) {
            diagnostics.error(expression.at(), String.valueOf(e.getMessage()));
            return Value.UNKNOWN;
        }
    }

    /// Evaluates an expression and converts the result to `type`.
    public Value evaluate(Expr expression, Type type, Diagnostics diagnostics) {
        try {
            return Coercion.convert(evaluate(expression, diagnostics), type);
        } catch (ValueException e) {
            diagnostics.error(expression.at(), String.valueOf(e.getMessage()));
            return Value.unknown(type.withoutOptional());
        }
    }

    Surroundings surroundings() {
        return surroundings;
    }

    private Value compute(Expr expression, Diagnostics errors) {
        Optional<Reference> reference = Reference.of(expression);
        if (reference.isPresent()) {
            return resolve(reference.get());
        }
        return switch (expression) {
            case Expr.Literal literal -> literal.value();
            case Expr.Variable _ -> throw new IllegalStateException("a variable is a reference");
            case Expr.Member member -> Selection.index(evaluate(member.target(), errors), Value.of(member.name()));
            case Expr.Index index -> Selection.index(evaluate(index.target(), errors), evaluate(index.key(), errors));
            case Expr.Splat splat ->
                Selection.splat(
                        evaluate(splat.source(), errors),
                        element -> with(Expr.Splat.ELEMENT, element).evaluate(splat.each(), errors));
            case Expr.Call call -> new FunctionCall(this, call, errors).result();
            case Expr.Unary unary -> Arithmetic.unary(unary.operator(), evaluate(unary.operand(), errors));
            case Expr.Binary binary -> binary(binary, errors);
            case Expr.Conditional choice -> choose(choice, errors);
            case Expr.TupleOf tuple ->
                Value.tuple(tuple.elements().stream()
                        .map(element -> evaluate(element, errors))
                        .toList());
            case Expr.ObjectOf object -> object(object, errors);
            case Expr.For loop -> new ForLoop(loop, errors).run(this);
            case Expr.Template template ->
                join(template.parts().stream()
                        .map(part -> evaluate(part, Type.STRING, errors))
                        .toList());
            case Expr.Join join -> {
                Value parts = evaluate(join.loop(), errors);
                yield (parts.isKnown() ? join(parts.elements()) : Value.unknown(Type.STRING, Refinement.NOT_NULL))
                        .sensitiveIf(parts.isSensitive());
            }
            case Expr.Group group -> evaluate(group.inner(), errors);
        };
    }

    private Value resolve(Reference reference) {
        Value value = variables.get(reference.root());
        int depth = 1;
        if (value == null) {
            depth = bindings.depth(reference.root());
            List<String> names = reference.names();
            if (names.size() < depth) {
                throw new ValueException(
                        "\"" + String.join(".", names) + "\" is not a value: a dot and a name must follow");
            }
            value = bindings.value(names.subList(0, depth));
        }
        for (Value step : reference.steps().subList(depth - 1, reference.steps().size())) {
            value = Selection.index(value, step);
        }
        return value;
    }

    private Value binary(Expr.Binary binary, Diagnostics errors) {
        if (!binary.operator().equals("&&") && !binary.operator().equals("||")) {
            return Arithmetic.binary(
                    binary.operator(), evaluate(binary.left(), errors), evaluate(binary.right(), errors));
        }
        // If one operand alone determines the result, the errors of the other operand are dropped.
        var held = new Diagnostics();
        List<Value> sides = List.of(evaluate(binary.left(), held), evaluate(binary.right(), held)).stream()
                .map(side -> Coercion.convert(side, Type.BOOL))
                .toList();
        boolean decisive = binary.operator().equals("||");
        boolean sensitive = sides.stream().anyMatch(Value::isSensitive);
        if (sides.stream().anyMatch(side -> side.isPresent() && side.asBool() == decisive)) {
            return Value.of(decisive).sensitiveIf(sensitive);
        }
        errors.addAll(held);
        sides.stream().filter(Value::isKnown).forEach(Value::asBool);
        return (sides.stream().allMatch(Value::isKnown)
                        ? Value.of(!decisive)
                        : Value.unknown(Type.BOOL, Refinement.NOT_NULL))
                .sensitiveIf(sensitive);
    }

    private Value choose(Expr.Conditional choice, Diagnostics errors) {
        Value condition = evaluate(choice.condition(), Type.BOOL, errors);
        var thenErrors = new Diagnostics();
        var otherwiseErrors = new Diagnostics();
        Value then = evaluate(choice.then(), thenErrors);
        Value otherwise = evaluate(choice.otherwise(), otherwiseErrors);
        boolean open = Stream.of(then, otherwise).anyMatch(side -> side.type().isDynamic() && !side.isNull());
        Type type = open
                ? Type.DYNAMIC
                : Coercion.unify(List.of(then.type(), otherwise.type()))
                        .orElseThrow(() ->
                                new ValueException("both results of a condition must have one type, but these are "
                                        + then.type().describe() + " and "
                                        + otherwise.type().describe() + " that do not convert to one"));
        boolean sensitive = condition.isSensitive() || then.isSensitive() || otherwise.isSensitive();
        if (!condition.isKnown()) {
            Refinement either = Refinement.of(then).or(Refinement.of(otherwise));
            // A conversion can change the bounds: a list with duplicates becomes a shorter set.
            if (!then.type().equals(otherwise.type())) {
                either = either.isNotNull() ? Refinement.NOT_NULL : Refinement.NONE;
            }
            return (then.isNull() && otherwise.isNull() ? Value.nullOf(type) : Value.unknown(type, either))
                    .sensitiveIf(sensitive);
        }
        errors.addAll(condition.asBool() ? thenErrors : otherwiseErrors);
        return Coercion.convert(condition.asBool() ? then : otherwise, type).sensitiveIf(sensitive);
    }

    private Value object(Expr.ObjectOf object, Diagnostics errors) {
        Map<String, Value> attributes = new HashMap<>();
        boolean known = true;
        boolean sensitive = false;
        for (Expr.Item item : object.items()) {
            if (item.key() instanceof Expr.Member && Reference.of(item.key()).isPresent()) {
                errors.error(
                        item.key().at(), "this key is ambiguous: put a reference in parentheses, or a text in quotes");
                return Value.UNKNOWN;
            }
            Value key = evaluate(item.key(), Type.STRING, errors);
            Value value = evaluate(item.value(), errors);
            sensitive |= key.isSensitive();
            known &= key.isKnown();
            if (key.isKnown()) {
                attributes.put(key.asString(), value);
            }
        }
        return (known ? Value.object(attributes) : Value.UNKNOWN).sensitiveIf(sensitive);
    }

    private static Value join(List<Value> parts) {
        parts.stream().filter(Value::isKnown).forEach(Value::asString);
        String text =
                parts.stream().takeWhile(Value::isKnown).map(Value::asString).collect(Collectors.joining());
        return (parts.stream().allMatch(Value::isKnown)
                        ? Value.of(text)
                        : Value.unknown(
                                Type.STRING,
                                Refinement.startingWith(Value.of(text).asString())))
                .sensitiveIf(parts.stream().anyMatch(Value::isSensitive));
    }
}
