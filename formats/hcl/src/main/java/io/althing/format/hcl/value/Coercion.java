package io.althing.format.hcl.value;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/// Converts values to other types by Terraform's rules, and finds a common type for several values.
public final class Coercion {
    private Coercion() {}

    /// Converts a value to a type or type constraint. Sensitive marks and unknown parts are
    /// preserved. Missing optional attributes get their defaults.
    ///
    /// @throws ValueException if the value cannot be converted; the message names the part that
    ///     failed
    public static Value convert(Value value, Type type) {
        if (type.isDynamic() || value.type().equals(type)) {
            return value;
        }
        if (!value.isPresent()) {
            Type result = resultType(value.type(), type).orElseThrow(() -> mismatch(value, type));
            Refinement kept = value.refinement().isNotNull() ? Refinement.NOT_NULL : Refinement.NONE;
            return (value.isNull() ? Value.nullOf(result) : Value.unknown(result, kept))
                    .sensitiveIf(value.isSensitive());
        }
        try {
            return convertPresent(value, type).sensitiveIf(value.isSensitive());
        } catch (ValueException e) {
            // Hide the message for a sensitive value, because it can contain the keys of a map.
            throw value.isSensitive() ? new ValueException("the sensitive value does not fit the type " + type) : e;
        }
    }

    private static Value convertPresent(Value value, Type type) {
        Type from = value.type();
        return switch (type) {
            case Type.Primitive to
            when to.equals(Type.STRING) && from.equals(Type.NUMBER) ->
                Value.of(value.asNumber().toPlainString());
            case Type.Primitive to
            when to.equals(Type.STRING) && from.equals(Type.BOOL) -> Value.of(String.valueOf(value.asBool()));
            case Type.Primitive to
            when to.equals(Type.NUMBER) && from.equals(Type.STRING) -> Value.of(Decimals.parse(value.asString()));
            case Type.Primitive to
            when to.equals(Type.BOOL) && from.equals(Type.STRING) ->
                switch (value.asString()) {
                    case "true", "1" -> Value.TRUE;
                    case "false", "0" -> Value.FALSE;
                    default -> throw new ValueException("a bool is required: only \"true\" and \"false\" convert");
                };
            case Type.ListOf list
            when from.isSequence() ->
                from instanceof Type.SetOf && value.parts().size() > 1 && !value.isWhollyKnown()
                        ? Value.unknown(resultType(from, list).orElseThrow(() -> mismatch(value, type)))
                        : Value.list(elementType(value, list), convertElements(value, list));
            case Type.SetOf set
            when from.isSequence() -> Value.set(elementType(value, set), convertElements(value, set));
            case Type.MapOf map
            when from.isMapping() -> {
                Iterator<Value> converted = convertElements(value, map).iterator();
                Map<String, Value> entries = new HashMap<>();
                value.entries().keySet().forEach(key -> entries.put(key, converted.next()));
                yield Value.map(elementType(value, map), entries);
            }
            case Type.TupleOf tuple
            when from.isSequence() && value.parts().size() == tuple.elements().size() ->
                Value.tuple(IntStream.range(0, tuple.elements().size())
                        .mapToObj(i -> part(
                                "element " + i,
                                value.elements().get(i),
                                tuple.elements().get(i)))
                        .toList());
            case Type.ObjectOf object when from.isMapping() -> object(value, object);
            default -> throw mismatch(value, type);
        };
    }

    private static Type elementType(Value value, Type.CollectionOf type) {
        Type wanted = type.element().withoutOptional();
        return value.type() instanceof Type.CollectionOf from && wanted.isDynamic() ? from.element() : wanted;
    }

    private static List<Value> convertElements(Value value, Type.CollectionOf type) {
        List<Value> parts = new ArrayList<>();
        if (value.type().isMapping()) {
            value.entries().forEach((key, entry) -> parts.add(part("element \"" + key + '"', entry, type.element())));
        } else {
            value.elements().forEach(element -> parts.add(part("element " + parts.size(), element, type.element())));
        }
        if (!type.element().containsDynamic() || parts.isEmpty()) {
            return parts;
        }
        Type common = unify(parts.stream().map(Value::type).toList())
                .orElseThrow(() -> new ValueException("all elements of " + type.describe() + " must have one type"));
        return parts.stream().map(part -> convert(part, common)).toList();
    }

    private static Value object(Value value, Type.ObjectOf type) {
        Map<String, Value> attributes = new HashMap<>();
        type.attributes().forEach((name, wanted) -> {
            Value given = value.entries().get(name);
            Value fallback = type.optional().get(name);
            if (fallback != null && (given == null || given.isNull())) {
                given = fallback;
            }
            if (given == null) {
                throw new ValueException("the attribute \"" + name + "\" is required");
            }
            attributes.put(name, part("attribute \"" + name + '"', given, wanted));
        });
        return Value.object(attributes);
    }

    private static Value part(String name, Value value, Type type) {
        try {
            return convert(value, type);
        } catch (ValueException e) {
            throw new ValueException(name + ": " + e.getMessage());
        }
    }

    private static ValueException mismatch(Value value, Type type) {
        return new ValueException(
                type.describe() + " is required, not " + value.type().describe());
    }

    /// Returns the type that a null or unknown value of type `from` has after conversion to `to`.
    /// Returns empty if no value of `from` can be converted.
    private static Optional<Type> resultType(Type from, Type to) {
        if (from.isDynamic() || to.isDynamic()) {
            return Optional.of(to.isDynamic() ? from : to.withoutOptional());
        }
        boolean possible = from instanceof Type.Primitive
                ? to instanceof Type.Primitive
                        && (from.equals(to) || from.equals(Type.STRING) || to.equals(Type.STRING))
                : (from.isSequence() && to.isSequence()) || (from.isMapping() && to.isMapping());
        if (possible
                && to instanceof Type.CollectionOf collection
                && !from.parts().isEmpty()) {
            if (from.parts().stream()
                    .anyMatch(part -> resultType(part, collection.element()).isEmpty())) {
                return Optional.empty();
            }
            if (collection.element().isDynamic()) {
                return unify(from.parts())
                        .map(element -> to instanceof Type.ListOf
                                ? new Type.ListOf(element)
                                : to instanceof Type.SetOf ? new Type.SetOf(element) : new Type.MapOf(element));
            }
        }
        return possible ? Optional.of(to.withoutOptional()) : Optional.empty();
    }

    /// Returns the common type to which all `types` can be converted, or empty if there is none.
    public static Optional<Type> unify(List<Type> types) {
        List<Type> known =
                types.stream().filter(type -> !type.isDynamic()).distinct().toList();
        if (known.size() <= 1) {
            return Optional.of(known.isEmpty() ? Type.DYNAMIC : known.getFirst());
        }
        if (known.stream().allMatch(Type.Primitive.class::isInstance)) {
            return known.contains(Type.STRING) ? Optional.of(Type.STRING) : Optional.empty();
        }
        List<Type> parts = known.stream().flatMap(type -> type.parts().stream()).toList();
        Type first = known.getFirst();
        if (known.stream().allMatch(Type::isMapping)) {
            if (first instanceof Type.ObjectOf model
                    && known.stream()
                            .allMatch(type -> type instanceof Type.ObjectOf object
                                    && object.attributes()
                                            .keySet()
                                            .equals(model.attributes().keySet()))) {
                return columns(known).map(columns -> {
                    Map<String, Type> attributes = new HashMap<>();
                    model.attributes().keySet().forEach(name -> attributes.put(name, columns.get(attributes.size())));
                    return new Type.ObjectOf(attributes);
                });
            }
            return unify(parts).map(Type.MapOf::new);
        }
        if (!known.stream().allMatch(Type::isSequence)) {
            return Optional.empty();
        }
        if (known.stream()
                .allMatch(type -> type instanceof Type.TupleOf
                        && type.parts().size() == first.parts().size())) {
            return columns(known).map(Type.TupleOf::new);
        }
        return known.stream().anyMatch(Type.SetOf.class::isInstance)
                ? withSets(known, parts)
                : unify(parts).map(Type.ListOf::new);
    }

    /// Returns the common type of sequences of which at least one is a set. As in Terraform, the
    /// result takes its kind and element type from the lists, or from the sets if there is no list.
    /// That holds even if the strings in the other sequences must then be parsed.
    private static Optional<Type> withSets(List<Type> types, List<Type> parts) {
        boolean list = types.stream().anyMatch(Type.ListOf.class::isInstance);
        return unify(types.stream()
                        .filter(type -> list ? type instanceof Type.ListOf : type instanceof Type.SetOf)
                        .flatMap(type -> type.parts().stream())
                        .toList())
                .flatMap(element -> element.containsDynamic() ? unify(parts) : Optional.of(element))
                .filter(element -> parts.stream()
                        .allMatch(part -> resultType(part, element).isPresent()))
                .map(element -> list ? new Type.ListOf(element) : new Type.SetOf(element));
    }

    private static Optional<List<Type>> columns(List<Type> rows) {
        int width = rows.getFirst().parts().size();
        List<Type> columns = IntStream.range(0, width)
                .mapToObj(
                        i -> unify(rows.stream().map(row -> row.parts().get(i)).toList()))
                .flatMap(Optional::stream)
                .toList();
        return columns.size() == width ? Optional.of(columns) : Optional.empty();
    }
}
