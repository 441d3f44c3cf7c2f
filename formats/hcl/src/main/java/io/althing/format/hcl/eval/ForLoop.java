package io.althing.format.hcl.eval;

import io.althing.format.hcl.Diagnostics;
import io.althing.format.hcl.syntax.Expr;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Evaluates a `for` expression. An instance collects the result of one evaluation.
final class ForLoop {
    private final Expr.For loop;
    private final Diagnostics errors;
    private final List<Value> elements = new ArrayList<>();
    private final Map<String, List<Value>> groups = new HashMap<>();
    private boolean known = true;
    private boolean sensitive;

    ForLoop(Expr.For loop, Diagnostics errors) {
        this.loop = loop;
        this.errors = errors;
    }

    Value run(Evaluator outer) {
        Value source = outer.evaluate(loop.source(), errors);
        if (checkKnown(source)) {
            if (source.parts().isEmpty()) {
                checkCondition(outer);
            }
            if (source.type().isMapping()) {
                source.entries().forEach((key, value) -> visit(outer, source, Value.of(key), value));
            } else {
                int index = 0;
                for (Value element : source.elements()) {
                    visit(outer, source, source.type() instanceof Type.SetOf ? element : Value.of(index++), element);
                }
            }
        }
        Map<String, Value> entries = new HashMap<>();
        groups.forEach((key, values) -> entries.put(key, loop.group() ? Value.tuple(values) : values.getFirst()));
        return (!known ? Value.UNKNOWN : loop.key() == null ? Value.tuple(elements) : Value.object(entries))
                .sensitiveIf(sensitive);
    }

    /// Checks the `if` condition of a loop over an empty collection. As in Terraform, a condition
    /// that would fail for every element is an error even if there are no elements.
    private void checkCondition(Evaluator outer) {
        Evaluator scope = outer.with(loop.valueName(), Value.UNKNOWN);
        if (loop.keyName() != null) {
            scope = scope.with(loop.keyName(), Value.UNKNOWN);
        }
        if (loop.condition() != null
                && scope.evaluate(loop.condition(), Type.BOOL, errors).isNull()) {
            throw new ValueException("the condition of a for expression cannot be null");
        }
    }

    private void visit(Evaluator outer, Value source, Value key, Value value) {
        // Mark the keys and values of a sensitive collection too, so that no error message quotes them.
        Evaluator scope = outer.with(loop.valueName(), value.sensitiveIf(source.isSensitive()));
        if (loop.keyName() != null) {
            scope = scope.with(loop.keyName(), key.sensitiveIf(source.isSensitive()));
        }
        Value included = loop.condition() == null ? Value.TRUE : scope.evaluate(loop.condition(), Type.BOOL, errors);
        if (!checkKnown(included) || !included.asBool()) {
            return;
        }
        Value result = scope.evaluate(loop.value(), errors);
        result = source.isSensitive() ? result.unmarked() : result;
        if (loop.key() == null) {
            elements.add(result);
            return;
        }
        Value name = scope.evaluate(loop.key(), Type.STRING, errors);
        if (checkKnown(name)) {
            List<Value> group = groups.computeIfAbsent(name.asString(), _ -> new ArrayList<>());
            group.add(result);
            if (group.size() > 1 && !loop.group()) {
                throw new ValueException(
                        "two elements give the key " + name + "; put ... behind the value to group them");
            }
        }
    }

    /// Returns whether a value that determines the shape of the result is known. If the value is
    /// unknown or sensitive, the whole result becomes so too.
    private boolean checkKnown(Value value) {
        sensitive |= value.isSensitive();
        known &= value.isKnown();
        return value.isKnown();
    }
}
