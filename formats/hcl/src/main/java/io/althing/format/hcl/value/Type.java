package io.althing.format.hcl.value;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The type of a value, or a constraint on it. `toString` gives the type as a `.tf` file has it.
// Only these constants initialize Primitive: other code must not name its fields.
@SuppressWarnings("ClassInitializationDeadlock")
public sealed interface Type {
    Type STRING = Primitive.STRING;
    Type NUMBER = Primitive.NUMBER;
    Type BOOL = Primitive.BOOL;

    /// Any type: `any` in a constraint, and the type of a bare `null` or of an unknown value
    /// whose type is not known either.
    Type DYNAMIC = Primitive.DYNAMIC;

    /// The types without parts.
    enum Primitive implements Type {
        STRING,
        NUMBER,
        BOOL,
        DYNAMIC;

        @Override
        public String toString() {
            return this == DYNAMIC ? "any" : name().toLowerCase(Locale.ROOT);
        }
    }

    /// A type whose elements all have one type.
    sealed interface CollectionOf extends Type {
        /// Returns the type of the elements.
        Type element();
    }

    /// A list.
    record ListOf(Type element) implements CollectionOf {
        @Override
        public String toString() {
            return "list(" + element + ")";
        }
    }

    /// A set.
    record SetOf(Type element) implements CollectionOf {
        @Override
        public String toString() {
            return "set(" + element + ")";
        }
    }

    /// A map with strings as keys.
    record MapOf(Type element) implements CollectionOf {
        @Override
        public String toString() {
            return "map(" + element + ")";
        }
    }

    /// A sequence with a type for each element.
    record TupleOf(List<Type> elements) implements Type {
        @Override
        public String toString() {
            return "tuple(" + elements + ")";
        }
    }

    /// An object.
    ///
    /// @param optional only in constraints: the attributes that may be left out, each with its
    ///     default, which may be a null value
    record ObjectOf(Map<String, Type> attributes, Map<String, Value> optional) implements Type {
        /// Sorts the attributes by name.
        public ObjectOf {
            attributes = Value.sorted(attributes);
        }

        /// Makes a type without optional attributes.
        public ObjectOf(Map<String, Type> attributes) {
            this(attributes, Map.of());
        }

        @Override
        public String toString() {
            return "object(" + attributes + ")";
        }
    }

    /// Returns whether this is a list, a set or a tuple.
    default boolean isSequence() {
        return this instanceof ListOf || this instanceof SetOf || this instanceof TupleOf;
    }

    /// Returns whether this is a map or an object.
    default boolean isMapping() {
        return this instanceof MapOf || this instanceof ObjectOf;
    }

    /// Returns whether this is [#DYNAMIC].
    default boolean isDynamic() {
        return this == Primitive.DYNAMIC;
    }

    /// Returns the types of the direct parts.
    default List<Type> parts() {
        return switch (this) {
            case Primitive _ -> List.of();
            case CollectionOf collection -> List.of(collection.element());
            case TupleOf tuple -> tuple.elements();
            case ObjectOf object -> List.copyOf(object.attributes().values());
        };
    }

    /// Returns whether [#DYNAMIC] occurs at any depth.
    default boolean containsDynamic() {
        return isDynamic() || parts().stream().anyMatch(Type::containsDynamic);
    }

    /// Returns the type that values of this constraint have: no attribute is optional.
    default Type withoutOptional() {
        return switch (this) {
            case Primitive _ -> this;
            case ListOf list -> new ListOf(list.element().withoutOptional());
            case SetOf set -> new SetOf(set.element().withoutOptional());
            case MapOf map -> new MapOf(map.element().withoutOptional());
            case TupleOf tuple ->
                new TupleOf(tuple.elements().stream().map(Type::withoutOptional).toList());
            case ObjectOf object -> {
                Map<String, Type> plain = new HashMap<>();
                object.attributes().forEach((name, type) -> plain.put(name, type.withoutOptional()));
                yield new ObjectOf(plain);
            }
        };
    }

    /// Returns a short name for messages, such as `a list`.
    default String describe() {
        return switch (this) {
            case Primitive _ -> isDynamic() ? "a value of any type" : "a " + this;
            case ListOf _ -> "a list";
            case SetOf _ -> "a set";
            case MapOf _ -> "a map";
            case TupleOf _ -> "a tuple";
            case ObjectOf _ -> "an object";
        };
    }
}
