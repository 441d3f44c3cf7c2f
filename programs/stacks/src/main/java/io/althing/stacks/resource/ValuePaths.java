package io.althing.stacks.resource;

import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Reads, changes and compares nested parts of values. In a path, a string selects an attribute or
/// key, and a number selects an index.
public final class ValuePaths {
    private ValuePaths() {}

    /// Returns the part at a path. The result is a null value if the part is absent, and an unknown
    /// value if an enclosing value is unknown.
    public static Value get(Value whole, List<Value> path) {
        Value value = whole;
        for (Value step : path) {
            if (!value.isKnown()) {
                return Value.UNKNOWN;
            }
            if (isKey(value, step)) {
                value = value.get(step.asString());
            } else if (isIndex(value, step)) {
                value = value.elements().get(step.asInt());
            } else {
                // Set elements cannot be addressed, so a path into a set returns the whole set.
                return value.type() instanceof Type.SetOf ? value : Value.NULL;
            }
        }
        return value;
    }

    /// Returns whether a value has a part at a path. The part may be null.
    static boolean exists(Value whole, List<Value> path) {
        Value parent = get(whole, path.subList(0, path.size() - 1));
        Value step = path.getLast();
        return isKey(parent, step) ? parent.entries().containsKey(step.asString()) : isIndex(parent, step);
    }

    /// Returns a copy of `whole` with the part at a path changed. Nothing changes if the enclosing
    /// value does not exist. In a map, a change to [Value#NULL] removes the key, and a change from
    /// it adds the key.
    static Value change(Value whole, List<Value> path, UnaryOperator<Value> change) {
        if (path.isEmpty()) {
            return change.apply(whole);
        }
        Value step = path.getFirst();
        List<Value> rest = path.subList(1, path.size());
        if (isKey(whole, step)) {
            Map<String, Value> entries = new HashMap<>(whole.entries());
            Value old = entries.getOrDefault(step.asString(), Value.NULL);
            Value next = change(old, rest, change);
            if (whole.type() instanceof Type.MapOf
                    && next.isNull()
                    && next.type().isDynamic()) {
                entries.remove(step.asString());
            } else if (entries.containsKey(step.asString()) || !next.isNull()) {
                entries.put(step.asString(), next);
            }
            return whole.withEntries(entries);
        }
        if (isIndex(whole, step)) {
            List<Value> elements = new ArrayList<>(whole.elements());
            elements.set(step.asInt(), change(elements.get(step.asInt()), rest, change));
            return whole.withElements(elements);
        }
        return whole;
    }

    private static boolean isKey(Value value, Value step) {
        return value.isPresent() && value.type().isMapping() && step.type().equals(Type.STRING);
    }

    private static boolean isIndex(Value value, Value step) {
        return value.isPresent()
                && value.type().isSequence()
                && !(value.type() instanceof Type.SetOf)
                && step.type().equals(Type.NUMBER)
                && step.asLong() >= 0
                && step.asLong() < value.elements().size();
    }

    /// Returns whether two values are fully known and equal. Sensitive marks and the types of null
    /// values are ignored.
    public static boolean isSame(Value one, Value other) {
        return one.isWhollyKnown() && other.isWhollyKnown() && fits(one, other, false);
    }

    /// Returns whether `actual` matches `expected`. An unknown part of `expected` matches anything.
    ///
    /// @param isLenient whether null matches an empty collection; older providers confuse the two
    public static boolean fits(Value expected, Value actual, boolean isLenient) {
        if (!expected.isKnown() || !actual.isKnown()) {
            return !expected.isKnown();
        }
        if (expected.isNull() || actual.isNull()) {
            return Stream.of(expected, actual)
                    .allMatch(each -> each.isNull()
                            || (isLenient
                                    && each.type() instanceof Type.CollectionOf
                                    && each.parts().isEmpty()));
        }
        if (expected.type() instanceof Type.SetOf && !expected.isWhollyKnown()) {
            return true;
        }
        if (expected.type() instanceof Type.Primitive
                || !expected.type().getClass().equals(actual.type().getClass())) {
            return expected.unmarked().equals(actual.unmarked());
        }
        if (expected.parts().size() != actual.parts().size()
                || (expected.type().isMapping()
                        && !expected.entries().keySet().equals(actual.entries().keySet()))) {
            return false;
        }
        Iterator<Value> others = actual.parts().iterator();
        return expected.parts().stream().allMatch(part -> fits(part, others.next(), isLenient));
    }
}
