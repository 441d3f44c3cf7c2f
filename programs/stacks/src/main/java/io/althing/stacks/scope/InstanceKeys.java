package io.althing.stacks.scope;

import io.althing.format.hcl.Diagnostics;
import io.althing.format.hcl.syntax.Expr;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import io.althing.stacks.config.Repetition;
import io.althing.stacks.state.InstanceKey;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Expands `count` and `for_each` to the instances of a block.
final class InstanceKeys {
    private static final int COUNT_MAX = 100_000;

    private InstanceKeys() {}

    /// Returns the key of each instance, in order, with the value of `count` or `each` for that
    /// instance.
    static Map<InstanceKey, Map<String, Value>> of(
            Repetition repetition, boolean isChecking, Diagnostics errors, BiFunction<Expr, Type, Value> evaluate) {
        for (Expr expression : repetition.expressions()) {
            boolean isCount = repetition instanceof Repetition.ByCount;
            Value given = evaluate.apply(expression, isCount ? Type.NUMBER : Type.DYNAMIC);
            boolean isKnown = given.type() instanceof Type.SetOf ? given.isWhollyKnown() : given.isKnown();
            try {
                if (isKnown) {
                    var all = isCount ? counted(given.asLong()) : keyed(given);
                    return isChecking ? unknown(repetition) : all;
                }
                if (!isChecking && !errors.hasErrors()) {
                    throw new ValueException("it depends on values that are known only after apply; apply those"
                            + " first with --target");
                }
            } catch (ValueException e) {
                errors.error(expression.at(), (isCount ? "count" : "for_each") + " is invalid: " + e.getMessage());
            }
        }
        return unknown(repetition);
    }

    /// Returns a single placeholder instance whose `count` or `each` is unknown.
    static Map<InstanceKey, Map<String, Value>> unknown(Repetition repetition) {
        return Map.of(
                InstanceKey.NONE,
                switch (repetition) {
                    case Repetition.Once _ -> Map.of();
                    case Repetition.ByCount _ -> count(Value.unknown(Type.NUMBER));
                    case Repetition.ForEach _ -> each(Value.unknown(Type.STRING), Value.UNKNOWN);
                });
    }

    /// Returns the value of a reference to the whole block: the single instance, a tuple for
    /// `count`, or an object for `for_each`.
    static Value gather(Repetition repetition, Collection<InstanceKey> keys, Function<InstanceKey, Value> valueOf) {
        return switch (repetition) {
            case Repetition.Once _ -> valueOf.apply(InstanceKey.NONE);
            case Repetition.ByCount _ -> Value.tuple(keys.stream().map(valueOf).toList());
            case Repetition.ForEach _ ->
                Value.object(keys.stream().collect(Collectors.toMap(key -> ((InstanceKey.Name) key).name(), valueOf)));
        };
    }

    private static Map<InstanceKey, Map<String, Value>> counted(long count) {
        if (count < 0 || count > COUNT_MAX) {
            throw new ValueException("it must be 0 to " + COUNT_MAX);
        }
        Map<InstanceKey, Map<String, Value>> all = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            all.put(new InstanceKey.Index(i), count(Value.of(i)));
        }
        return all;
    }

    private static Map<InstanceKey, Map<String, Value>> keyed(Value given) {
        if (given.isSensitive()) {
            throw new ValueException("it is sensitive, and keys are shown in addresses");
        }
        Map<InstanceKey, Map<String, Value>> all = new LinkedHashMap<>();
        if (given.type() instanceof Type.SetOf) {
            given.elements().forEach(key -> all.put(new InstanceKey.Name(key.asString()), each(key, key)));
        } else if (given.type().isSequence()) {
            throw new ValueException("a map or a set of strings is required; convert a list with toset()");
        } else {
            given.entries().forEach((key, value) -> all.put(new InstanceKey.Name(key), each(Value.of(key), value)));
        }
        return all;
    }

    private static Map<String, Value> count(Value index) {
        return Map.of("count", Value.object(Map.of("index", index)));
    }

    private static Map<String, Value> each(Value key, Value value) {
        return Map.of("each", Value.object(Map.of("key", key, "value", value)));
    }
}
