package io.althing.stacks.config;

import io.althing.format.hcl.Location;
import io.althing.format.hcl.syntax.Attribute;
import io.althing.format.hcl.syntax.Expr;
import io.althing.format.hcl.syntax.Reference;
import io.althing.format.hcl.value.Type;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The configuration of one module: the blocks in the `.tf` files of one folder. A folder that
/// several `module` blocks call has one such record for each call.
///
/// @param prefix the prefix of the names of the module's blocks, such as `module.net.`; empty for
///     the root module
/// @param folder the module's folder, relative to the folder of the root module
/// @param resources the resources and data sources, keyed by their names within the module, such as
///     `data.local_file.a`
public record ModuleConfig(
        String prefix,
        Path folder,
        Map<String, InputVariable> variables,
        Map<String, Attribute> locals,
        Map<String, Output> outputs,
        Map<String, ResourceConfig> resources,
        Map<String, Call> calls,
        List<Move> moves,
        List<Removal> removals,
        List<Import> imports,
        Map<String, Check> checks) {
    /// A `variable` block.
    public record InputVariable(
            String name,
            Type type,
            Optional<Expr> fallback,
            boolean isSensitive,
            boolean isNullable,
            boolean takesText,
            List<CustomCondition> validations,
            Location at) {}

    /// An `output` block.
    public record Output(
            Expr value,
            boolean isSensitive,
            List<Reference> dependsOn,
            List<CustomCondition> preconditions,
            Location at) {}

    /// A `check` block.
    ///
    /// @param data the data sources inside the block. They are also among the module's resources
    public record Check(List<ResourceConfig> data, List<CustomCondition> assertions, Location at) {}

    /// A `module` block.
    public record Call(
            String name,
            Repetition repetition,
            Map<String, Attribute> arguments,
            List<Reference> dependsOn,
            ModuleConfig module,
            Location at) {}

    /// Returns this module and all modules that it calls directly or indirectly, with parents
    /// before their children.
    public List<ModuleConfig> withDescendants() {
        List<ModuleConfig> all = new ArrayList<>(List.of(this));
        calls.values().forEach(call -> all.addAll(call.module().withDescendants()));
        return all;
    }
}
