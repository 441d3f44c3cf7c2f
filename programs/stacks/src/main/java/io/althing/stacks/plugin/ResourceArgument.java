package io.althing.stacks.plugin;

import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.stacks.provider.BlockSchema.Field;
import io.althing.stacks.provider.BlockSchema.Flag;

/// An argument of one of the provider's resource types.
///
/// @param fallback the default that applies if the configuration omits the argument; a null value
///     if there is no default
/// @param fixed whether changing the argument forces the replacement of the resource
record ResourceArgument(String name, Field field, Value fallback, boolean fixed) {
    /// Returns a required string argument whose change forces a replacement.
    static ResourceArgument identity(String name, String description) {
        return required(name, Type.STRING, description).asFixed();
    }

    static ResourceArgument required(String name, Type type, String description) {
        return new ResourceArgument(name, Field.of(type, description, Flag.REQUIRED), Value.nullOf(type), false);
    }

    static ResourceArgument optional(String name, Value fallback, String description) {
        return new ResourceArgument(
                name, Field.of(fallback.type(), description, Flag.OPTIONAL, Flag.COMPUTED), fallback, false);
    }

    ResourceArgument asFixed() {
        return new ResourceArgument(name, field, fallback, true);
    }
}
