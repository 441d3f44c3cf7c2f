package io.althing.format.hcl.eval;

import io.althing.format.hcl.value.Coercion;
import io.althing.format.hcl.value.HclJson;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import java.util.List;
import java.util.function.UnaryOperator;

/// Selects parts of values: attributes, indexes and splats.
final class Selection {
    private Selection() {}

    static Value index(Value target, Value key) {
        if (target.isNull() || key.isNull()) {
            throw new ValueException(
                    key.isNull() ? "an index cannot be null" : "null has no attribute or element " + key);
        }
        return select(target, key).sensitiveIf(target.isSensitive() || key.isSensitive());
    }

    private static Value select(Value target, Value key) {
        Type type = target.type();
        if (type.isDynamic()) {
            return Value.UNKNOWN;
        } else if (type instanceof Type.SetOf) {
            throw new ValueException("the elements of a set have no index; use tolist() or a for expression");
        } else if (type instanceof Type.Primitive) {
            throw new ValueException(type.describe() + " has no attribute or element " + key);
        } else if (!key.isKnown() || (!target.isKnown() && type instanceof Type.CollectionOf)) {
            return Value.unknown(type instanceof Type.CollectionOf collection ? collection.element() : Type.DYNAMIC);
        } else if (type.isMapping()) {
            String name = Coercion.convert(key, Type.STRING).asString();
            if (!(type instanceof Type.ObjectOf object ? object.attributes() : target.entries()).containsKey(name)) {
                throw new ValueException(
                        type instanceof Type.MapOf
                                ? "the map has no key " + key
                                : "the object has no attribute " + key);
            }
            return target.isKnown() ? target.get(name) : Value.unknown(HclJson.partType(type, name));
        } else if (key.type().equals(Type.STRING) && !key.asString().matches("[-+.\\d].*")) {
            throw new ValueException(
                    type.describe() + " has no attribute " + key + "; select an element with [0], or all with [*]");
        }
        long index = Coercion.convert(key, Type.NUMBER).asLong();
        int size = target.isKnown() ? target.elements().size() : type.parts().size();
        if (index < 0 || index >= size) {
            throw new ValueException(
                    "the index " + key + " is outside " + type.describe() + " of " + size + " elements");
        }
        return target.isKnown()
                ? target.elements().get((int) index)
                : Value.unknown(type.parts().get((int) index));
    }

    static Value splat(Value source, UnaryOperator<Value> each) {
        Value result;
        if (!source.isKnown()) {
            result = Value.UNKNOWN.neverNull();
        } else if (source.type() instanceof Type.CollectionOf collection && collection.isSequence()) {
            List<Value> results = source.elements().stream().map(each).toList();
            result = Value.list(
                    results.isEmpty()
                            ? each.apply(Value.unknown(collection.element())).type()
                            : Type.DYNAMIC,
                    results);
        } else {
            List<Value> elements =
                    source.type().isSequence() ? source.elements() : source.isNull() ? List.of() : List.of(source);
            result = Value.tuple(elements.stream().map(each).toList());
        }
        return result.sensitiveIf(source.isSensitive());
    }
}
