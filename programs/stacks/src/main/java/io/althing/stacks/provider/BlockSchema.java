package io.althing.stacks.provider;

import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The attributes and nested blocks of a resource, a data source, a provider or a nested block.
///
/// @param version the version of a resource's schema; 0 for everything else
public record BlockSchema(long version, Map<String, Field> attributes, Map<String, Nested> blocks) {
    /// The properties that a schema can set on an attribute.
    public enum Flag {
        REQUIRED,
        OPTIONAL,
        COMPUTED,
        SENSITIVE,
        WRITE_ONLY
    }

    /// How often a nested block or object occurs. A `GROUP` is a `SINGLE` that is never null.
    public enum Nesting {
        SINGLE,
        LIST,
        SET,
        MAP,
        GROUP
    }

    /// The schema of an attribute.
    ///
    /// @param nested the schema of the attribute's own nested attributes, which only protocol 6
    ///     supports; otherwise null
    public record Field(
            Type type, Set<Flag> flags, @Nullable Nested nested, String description) {
        /// Creates an attribute that has no nested attributes.
        public static Field of(Type type, String description, Flag... flags) {
            return new Field(type, Set.of(flags), null, description);
        }

        /// Returns whether the attribute has a flag.
        public boolean is(Flag flag) {
            return flags.contains(flag);
        }

        /// Returns the type of block that a configuration may write in place of this attribute.
        /// Terraform allows that for a list or set of objects, such as `ingress` in
        /// `aws_security_group`. All arguments of such a block are optional.
        public Optional<Nested> asBlocks() {
            if (nested != null
                    || !(is(Flag.REQUIRED) || is(Flag.OPTIONAL))
                    || !type.isSequence()
                    || !(type instanceof Type.CollectionOf collection)
                    || !(collection.element() instanceof Type.ObjectOf object)) {
                return Optional.empty();
            }
            Map<String, Field> fields = new HashMap<>();
            object.attributes().forEach((name, part) -> fields.put(name, of(part, "", Flag.OPTIONAL)));
            Nesting nesting = type instanceof Type.SetOf ? Nesting.SET : Nesting.LIST;
            return Optional.of(new Nested(nesting, new BlockSchema(0, fields, Map.of()), 0, 0));
        }

        /// Returns the type to which a configured value is converted. Unlike [#type], this type
        /// allows optional nested attributes to be omitted.
        public Type constraint() {
            if (nested == null) {
                return type;
            }
            Map<String, Type> types = new HashMap<>();
            Map<String, Value> optional = new HashMap<>();
            nested.block().attributes().forEach((name, field) -> {
                types.put(name, field.constraint());
                if (!field.is(Flag.REQUIRED)) {
                    optional.put(name, Value.NULL);
                }
            });
            return nested.around(new Type.ObjectOf(types, optional));
        }
    }

    /// A type of nested block. A `maxItems` of 0 means no limit.
    public record Nested(Nesting nesting, BlockSchema block, long minItems, long maxItems) {
        /// Returns the type of the attribute that holds these blocks.
        public Type type() {
            Type element = block.type();
            return element.containsDynamic() && (nesting == Nesting.LIST || nesting == Nesting.MAP)
                    ? Type.DYNAMIC
                    : around(element);
        }

        Type around(Type element) {
            return switch (nesting) {
                case SINGLE, GROUP -> element;
                case LIST -> new Type.ListOf(element);
                case SET -> new Type.SetOf(element);
                case MAP -> new Type.MapOf(element);
            };
        }
    }

    /// Returns the type of the objects that have this schema.
    public Type.ObjectOf type() {
        Map<String, Type> types = new HashMap<>();
        attributes.forEach((name, field) -> types.put(name, field.type()));
        blocks.forEach((name, nested) -> types.put(name, nested.type()));
        return new Type.ObjectOf(types);
    }
}
