package io.althing.stacks.config;

import io.althing.format.hcl.Location;
import io.althing.format.hcl.syntax.Body;
import io.althing.format.hcl.syntax.Expr;
import io.althing.format.hcl.syntax.Reference;
import io.althing.stacks.state.InstanceKey;
import io.althing.stacks.state.ModulePath;
import io.althing.stacks.state.ProviderAddress;
import io.althing.stacks.state.ResourceAddress;
import java.util.List;

/// A `resource` or `data` block.
///
/// @param prefix the prefix of the module that contains the block, such as `module.net.`
/// @param body the arguments and nested blocks for the provider, without meta-arguments such as
///     `count` and `lifecycle`
public record ResourceConfig(
        String prefix,
        boolean isData,
        String type,
        String name,
        ProviderAddress provider,
        Repetition repetition,
        Body body,
        List<Reference> dependsOn,
        Lifecycle lifecycle,
        Location at) {
    /// A `lifecycle` block.
    ///
    /// @param ignored the attribute paths that `ignore_changes` lists
    public record Lifecycle(
            boolean createsBeforeDestroy,
            boolean preventsDestroy,
            boolean ignoresAll,
            List<Ignored> ignored,
            List<Expr> replaceTriggers,
            List<CustomCondition> preconditions,
            List<CustomCondition> postconditions) {}

    /// An element of `ignore_changes`.
    ///
    /// @param endsWithIndex whether the last step is written as in `tags["a"]`, and not `tags.a`
    public record Ignored(Reference path, boolean endsWithIndex) {}

    /// Returns the name within the module, such as `data.local_file.a`.
    public String localName() {
        return (isData ? "data." : "") + type + "." + name;
    }

    /// Returns the name within the stack, as [ResourceAddress#block] does.
    public String block() {
        return prefix + localName();
    }

    public ResourceAddress address(ModulePath module, InstanceKey key) {
        return new ResourceAddress(module, isData, type, name, key);
    }
}
