package io.althing.format.hcl.value;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The type of an HCL value, or a type constraint of a variable. `toString` returns the type in the
/// syntax of a `.tf` file.
// Other code must use these constants and not those of Primitive. If Primitive were initialized first, these
// constants would stay null.
@SuppressWarnings("ClassInitializationDeadlock")
public sealed interface Type {
    Type STRING = Primitive.STRING;
    Type NUMBER = Primitive.NUMBER;
    Type BOOL = Primitive.BOOL;

    /// The placeholder for any type. It is `any` in a constraint. It is also the type of the
    /// literal `null`, and of an unknown value whose type is not known either.
    Type DYNAMIC = Primitive.DYNAMIC;

    /// The types that have no elements or attributes.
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

    /// A list, set or map: a type whose elements all have the same type.
    sealed interface CollectionOf extends Type {
        /// Returns the type of the elements.
        Type element();
    }

    /// The type of an ordered list.
    record ListOf(Type element) implements CollectionOf {
        @Override
        public String toString() {
            return "list(" + element + ")";
        }
    }

    /// The type of a set, whose elements are distinct and have no index.
    record SetOf(Type element) implements CollectionOf {
        @Override
        public String toString() {
            return "set(" + element + ")";
        }
    }

    /// The type of a map with strings as keys.
    record MapOf(Type element) implements CollectionOf {
        @Override
        public String toString() {
            return "map(" + element + ")";
        }
    }

    /// The type of a tuple: a sequence of fixed length, in which each element has its own type.
    record TupleOf(List<Type> elements) implements Type {
        @Override
        public String toString() {
            return "tuple(" + elements + ")";
        }
    }

    /// The type of an object: a fixed set of named attributes, each with its own type.
    ///
    /// @param optional the attributes that may be left out, each with its default, which may be a
    ///     null value. Only type constraints have optional attributes
    record ObjectOf(Map<String, Type> attributes, Map<String, Value> optional) implements Type {
        /// Sorts the attributes by name.
        public ObjectOf {
            attributes = Value.sorted(attributes);
        }

        /// Creates an object type without optional attributes.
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

    /// Returns the types directly inside this type: the element type of a collection, or the types
    /// of a tuple's elements or an object's attributes.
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

    /// Returns this type with all optional attributes made required, at any depth. That is the type
    /// of a value after its conversion to this constraint.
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
