package io.althing.stacks.config;

import io.althing.format.hcl.Diagnostics;
import io.althing.format.hcl.Location;
import io.althing.format.hcl.eval.TypeConstraints;
import io.althing.format.hcl.syntax.Attribute;
import io.althing.format.hcl.syntax.Block;
import io.althing.format.hcl.syntax.Body;
import io.althing.format.hcl.syntax.Expr;
import io.althing.format.hcl.syntax.Reference;
import io.althing.format.hcl.value.Type;
import io.althing.stacks.provider.ProviderException;
import io.althing.stacks.provider.VersionConstraint;
import io.althing.stacks.state.ProviderAddress;
import io.althing.stacks.state.StateFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Turns the blocks of one module into its [ModuleConfig].
final class ModuleReader {
    private final ConfigLoader loader;
    private final String prefix;
    private final Path folder;
    private final BlockReader top;
    private final ProviderNames providers;
    private final Diagnostics diagnostics;
    private final Map<String, Location> declared = new HashMap<>();

    ModuleReader(
            ConfigLoader loader,
            String prefix,
            Path folder,
            Body body,
            Map<String, ProviderAddress> inherited,
            Diagnostics diagnostics) {
        this.loader = loader;
        this.prefix = prefix;
        this.folder = folder;
        this.top = new BlockReader(body, diagnostics);
        this.providers = new ProviderNames(loader, inherited, prefix.isEmpty(), diagnostics);
        this.diagnostics = diagnostics;
    }

    ModuleConfig read() {
        ModuleConfig module = new ModuleConfig(
                prefix,
                folder,
                new LinkedHashMap<>(),
                new LinkedHashMap<>(),
                new LinkedHashMap<>(),
                new LinkedHashMap<>(),
                new LinkedHashMap<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new LinkedHashMap<>());
        top.blocks("terraform", 0).forEach(this::settings);
        top.blocks("provider", 1).forEach(providers::configure);
        for (Block block : top.blocks("variable", 1)) {
            declare(module.variables(), "var.", block.labels().getFirst(), variable(block), block.at());
        }
        for (Block block : top.blocks("locals", 0)) {
            block.body().attributes().forEach(each -> declare(module.locals(), "local.", each.name(), each, each.at()));
            reader(new Body(List.of(), block.body().blocks(), block.at())).refuseRest();
        }
        for (Block block : top.blocks("output", 1)) {
            declare(module.outputs(), "output.", block.labels().getFirst(), output(block), block.at());
        }
        for (String kind : List.of("resource", "data")) {
            for (Block block : top.blocks(kind, 2)) {
                ResourceConfig resource = resource(block);
                declare(module.resources(), "", resource.localName(), resource, block.at());
            }
        }
        for (Block block : top.blocks("module", 1)) {
            call(block).ifPresent(call -> declare(module.calls(), "module.", call.name(), call, block.at()));
        }
        readStateChanges(module);
        for (Block block : top.blocks("check", 1)) {
            ModuleConfig.Check check = check(block);
            declare(module.checks(), "check.", block.labels().getFirst(), check, block.at());
            check.data().forEach(data -> declare(module.resources(), "", data.localName(), data, data.at()));
        }
        top.refuseBlocks("ephemeral", "action");
        top.refuseRest();
        return module;
    }

    /// Reads the blocks that change which objects the state has at which address.
    private void readStateChanges(ModuleConfig module) {
        for (Block block : top.blocks("moved", 0)) {
            Move.read(prefix, reader(block.body()), block.at(), diagnostics).ifPresent(module.moves()::add);
        }
        for (Block block : top.blocks("removed", 0)) {
            Removal.read(prefix, reader(block.body()), block.at(), diagnostics).ifPresent(module.removals()::add);
        }
        for (Block block : top.blocks("import", 0)) {
            if (prefix.isEmpty()) {
                module.imports().add(Import.read(reader(block.body()), providers, block.at()));
            } else {
                diagnostics.error(
                        block.at(), "import blocks are allowed only in the root module; move the block there");
            }
        }
    }

    private <T> void declare(Map<String, T> all, String kind, String name, T item, Location at) {
        Location first = declared.putIfAbsent(kind + name, at);
        if (first == null) {
            all.put(name, item);
        } else {
            diagnostics.error(at, kind + name + " is already declared at " + first);
        }
    }

    private BlockReader reader(Body body) {
        return new BlockReader(body, diagnostics);
    }

    private void settings(Block block) {
        BlockReader reader = reader(block.body());
        reader.optional("required_version")
                .ifPresent(given -> reader.text("required_version").ifPresent(text -> checkVersion(text, given.at())));
        reader.blocks("required_providers", 0).forEach(each -> providers.require(each.body()));
        reader.blocks("backend", 1).stream().filter(_ -> prefix.isEmpty()).forEach(loader::useBackend);
        // provider_meta only identifies the module for a provider's usage statistics, and is not passed on.
        reader.blocks("provider_meta", 1);
        reader.refuseBlocks("cloud", "encryption");
        reader.refuseRest();
    }

    private void checkVersion(String constraint, Location at) {
        try {
            if (!new VersionConstraint(constraint).allows(StateFile.WRITER_VERSION)) {
                diagnostics.error(
                        at,
                        "required_version is \"" + constraint + "\", but Althing implements Terraform "
                                + StateFile.WRITER_VERSION + "; use OpenTofu for this stack, or change the constraint");
            }
        } catch (ProviderException e) {
            diagnostics.error(at, "required_version: " + e.getMessage());
        }
    }

    private ModuleConfig.InputVariable variable(Block block) {
        BlockReader reader = reader(block.body());
        reader.optional("description");
        Optional<Type> type = reader.optional("type").map(given -> TypeConstraints.parse(given, diagnostics));
        boolean takesText = type.map(each -> each instanceof Type.Primitive && !each.isDynamic())
                .orElse(true);
        var variable = new ModuleConfig.InputVariable(
                block.labels().getFirst(),
                type.orElse(Type.DYNAMIC),
                reader.optional("default"),
                reader.flag("sensitive", false),
                reader.flag("nullable", true),
                takesText,
                reader.conditions("validation"),
                block.at());
        reader.refuseRest();
        return variable;
    }

    private ModuleConfig.Output output(Block block) {
        BlockReader reader = reader(block.body());
        reader.optional("description");
        var output = new ModuleConfig.Output(
                reader.required("value"),
                reader.flag("sensitive", false),
                reader.references("depends_on"),
                reader.conditions("precondition"),
                block.at());
        reader.refuseRest();
        return output;
    }

    private ModuleConfig.Check check(Block block) {
        BlockReader reader = reader(block.body());
        List<ResourceConfig> data =
                reader.blocks("data", 2).stream().map(this::resource).toList();
        List<CustomCondition> assertions = reader.conditions("assert");
        reader.refuseRest();
        if (assertions.isEmpty()
                || data.size() > 1
                || data.stream().anyMatch(each -> !(each.repetition() instanceof Repetition.Once))) {
            diagnostics.error(
                    block.at(),
                    "a check needs at least one assert block, and can have one data block without count or for_each");
        }
        return new ModuleConfig.Check(data, assertions, block.at());
    }

    private ResourceConfig resource(Block block) {
        BlockReader reader = reader(block.body());
        boolean isData = block.type().equals("data");
        String type = block.labels().getFirst();
        ProviderAddress provider = reader.optional("provider")
                .map(providers::resolve)
                .orElseGet(() -> providers.resolve(type.split("_", 2)[0], block.at()));
        Repetition repetition = reader.repetition();
        List<Reference> dependsOn = reader.references("depends_on");
        List<Block> lifecycles = reader.blocks("lifecycle", 0);
        if (lifecycles.size() > 1) {
            diagnostics.error(lifecycles.get(1).at(), "a resource can have only one lifecycle block");
        }
        Body lifecycle = lifecycles.isEmpty()
                ? new Body(List.of(), List.of(), block.at())
                : lifecycles.getFirst().body();
        reader.refuseBlocks("provisioner", "connection");
        return new ResourceConfig(
                prefix,
                isData,
                type,
                block.labels().get(1),
                provider,
                repetition,
                reader.rest(),
                dependsOn,
                lifecycle(reader(lifecycle), isData),
                block.at());
    }

    private ResourceConfig.Lifecycle lifecycle(BlockReader reader, boolean isData) {
        List<CustomCondition> before = reader.conditions("precondition");
        List<CustomCondition> after = reader.conditions("postcondition");
        if (isData) {
            reader.refuseRest();
            return new ResourceConfig.Lifecycle(false, false, false, List.of(), List.of(), before, after);
        }
        boolean ignoresAll = reader.optional("ignore_changes").orElse(null) instanceof Expr.Variable word
                && word.name().equals("all");
        var lifecycle = new ResourceConfig.Lifecycle(
                reader.flag("create_before_destroy", false),
                reader.flag("prevent_destroy", false),
                ignoresAll,
                ignoresAll
                        ? List.of()
                        : reader.references(
                                "ignore_changes",
                                (path, written) -> new ResourceConfig.Ignored(path, written instanceof Expr.Index)),
                reader.list("replace_triggered_by"),
                before,
                after);
        reader.refuseRest();
        return lifecycle;
    }

    private Optional<ModuleConfig.Call> call(Block block) {
        BlockReader reader = reader(block.body());
        String name = block.labels().getFirst();
        String inner = prefix + "module." + name + ".";
        Path called = folderOf(inner, reader, block.at()).orElse(null);
        if (called == null) {
            return Optional.empty();
        }
        Repetition repetition = reader.repetition();
        List<Reference> dependsOn = reader.references("depends_on");
        Map<String, ProviderAddress> passed = providers.passed(reader.items("providers"));
        Map<String, Attribute> arguments = new LinkedHashMap<>();
        reader.rest().attributes().forEach(each -> arguments.put(each.name(), each));
        return loader.module(inner, called, passed, block.at()).map(module -> {
            module.variables().values().forEach(variable -> {
                if (reader.optional(variable.name()).isEmpty()
                        && variable.fallback().isEmpty()) {
                    diagnostics.error(block.at(), "the module requires the argument \"" + variable.name() + "\"");
                }
            });
            reader.refuseRest();
            return new ModuleConfig.Call(name, repetition, arguments, dependsOn, module, block.at());
        });
    }

    /// Returns the folder that a `module` block calls: a local one, or one that was downloaded.
    private Optional<Path> folderOf(String inner, BlockReader call, Location at) {
        String version = call.text("version").orElse("");
        call.required("source");
        return call.text("source").flatMap(source -> {
            if (!source.startsWith("./") && !source.startsWith("../")) {
                return loader.installed().find(inner, source, version, at, diagnostics);
            }
            if (!version.isEmpty()) {
                diagnostics.error(at, "a local module has no versions; remove the version argument");
            }
            return Optional.of(folder.resolve(source).normalize());
        });
    }
}
