package io.althing.stacks.config;

import static java.util.Objects.requireNonNull;

import io.althing.format.hcl.Diagnostics;
import io.althing.format.hcl.Location;
import io.althing.format.hcl.syntax.Block;
import io.althing.format.hcl.syntax.Body;
import io.althing.format.hcl.syntax.Reference;
import io.althing.stacks.graph.DependencyGraph;
import io.althing.stacks.state.ObjectAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The dependency graph of a configuration. The constructor reports unknown references and cycles.
///
/// A node is the name of a block with its module's prefix, such as `module.net.local.cidr`, or a
/// normalized [ProviderAddress]. A module call has two nodes. The first evaluates its `count` or
/// `for_each`, and everything in the module depends on it. The second stands for the whole module,
/// and depends on everything in it.
public final class ConfigGraph {
    private static final String EXPANSION = " (expand)";

    private final DependencyGraph<String> graph = new DependencyGraph<>();
    private final Map<String, Location> locations = new HashMap<>();
    private final Map<String, Set<String>> awaited = new HashMap<>();
    private final Set<String> cyclic = new HashSet<>();

    /// Maps each data source inside a `check` block to the node of that check.
    private final Map<String, String> checkOf = new HashMap<>();

    private final Set<String> types = new HashSet<>();
    private final Map<String, ResourceConfig> resources;
    private final Diagnostics diagnostics;

    public ConfigGraph(StackConfig configuration, Diagnostics diagnostics) {
        this.diagnostics = diagnostics;
        this.resources = configuration.resources();
        resources.values().forEach(resource -> types.add(resource.type()));
        for (ModuleConfig module : configuration.root().withDescendants()) {
            module.checks()
                    .forEach((name, check) ->
                            check.data().forEach(data -> checkOf.put(data.block(), module.prefix() + "check." + name)));
        }
        configuration.providers().forEach((address, body) -> {
            node(address.toString(), body.at());
            link(address.toString(), configuration.root(), referencesIn(body), Set.of());
        });
        add(configuration.root(), Set.of());
        configuration.root().imports().forEach(each -> addImport(configuration.root(), each));
        for (Removal removal : configuration.removals()) {
            if (locations.containsKey(removal.from())) {
                diagnostics.error(
                        removal.at(), "the configuration still declares " + removal.from() + "; delete its block");
            }
        }
        for (Set<String> cycle : graph.cycles()) {
            cyclic.addAll(cycle);
            List<String> names = cycle.stream().sorted().toList();
            diagnostics.error(
                    requireNonNull(locations.get(names.getFirst())),
                    "these depend on each other in a cycle: "
                            + names.stream()
                                    .map(name -> name + " (" + locations.get(name) + ")")
                                    .collect(Collectors.joining(", ")));
        }
    }

    public DependencyGraph<String> graph() {
        return graph;
    }

    /// Returns all resources and data sources, keyed by their block name, such as
    /// `module.net.local_file.a`.
    public Map<String, ResourceConfig> resources() {
        return resources;
    }

    public boolean isResourceType(String name) {
        return types.contains(name);
    }

    /// Returns whether a node is a data source inside a `check` block.
    public boolean belongsToCheck(String node) {
        return checkOf.containsKey(node);
    }

    public boolean isCyclic(String node) {
        return cyclic.contains(node);
    }

    public static String expansionOf(ModuleConfig module) {
        return wholeOf(module) + EXPANSION;
    }

    private static String wholeOf(ModuleConfig module) {
        return module.prefix().substring(0, module.prefix().length() - 1);
    }

    /// Returns the resources and data sources that a node depends on, directly or indirectly.
    public Set<String> resourcesBefore(String node) {
        Set<String> all = graph.allDependenciesOf(node);
        all.retainAll(resources.keySet());
        return all;
    }

    /// Returns the blocks that a data source waits for. If one of them has pending changes, the
    /// data source is read during the apply instead of during the plan.
    ///
    /// @param edges [#graph], or the result of [#graphWith]
    public Set<String> awaitedBy(ResourceConfig data, DependencyGraph<String> edges) {
        if (!data.lifecycle().preconditions().isEmpty()
                || !data.lifecycle().postconditions().isEmpty()) {
            return edges.allDependenciesOf(data.block());
        }
        Set<String> blocks = new HashSet<>(edges.dependenciesOf(data.block()));
        for (String node : awaited.getOrDefault(data.block(), Set.of())) {
            blocks.add(node);
            blocks.addAll(edges.allDependenciesOf(node));
        }
        return blocks;
    }

    /// Returns a copy of the graph that also has the blocks of stored objects. A block that is no
    /// longer configured still belongs to its module.
    public DependencyGraph<String> graphWith(Set<ObjectAddress> stored) {
        DependencyGraph<String> copy = graph.copy();
        for (ObjectAddress address : stored) {
            String block = address.resource().block();
            String module = address.resource().module().block();
            copy.add(block);
            if (locations.containsKey(module)) {
                copy.depend(block, module + EXPANSION);
                copy.depend(module, block);
            }
        }
        return copy;
    }

    /// Returns the resources and their direct dependencies as a graph in Graphviz's DOT language.
    public String toDot() {
        StringBuilder dot = new StringBuilder("digraph G {\n  rankdir = \"RL\";\n  node [shape = rect];\n");
        for (String block : new TreeSet<>(resources.keySet())) {
            dot.append("  \"").append(block).append("\";\n");
            new TreeSet<>(graph.nearest(block, resources::containsKey))
                    .forEach(each -> dot.append("  \"")
                            .append(block)
                            .append("\" -> \"")
                            .append(each)
                            .append("\";\n"));
        }
        return dot.append("}").toString();
    }

    private String node(String name, Location at) {
        graph.add(name);
        locations.put(name, at);
        return name;
    }

    private String member(ModuleConfig module, String name, Location at) {
        String node = node(module.prefix() + name, at);
        if (!module.prefix().isEmpty()) {
            graph.depend(node, expansionOf(module));
            graph.depend(wholeOf(module), node);
        }
        return node;
    }

    /// Adds the nodes of a module and of the modules that it calls.
    ///
    /// @param inherited the nodes named in the `depends_on` arguments of the enclosing module calls
    private void add(ModuleConfig module, Set<String> inherited) {
        module.variables().forEach((name, variable) -> {
            List<Reference> references = new ArrayList<>(referencesIn(variable.validations()));
            references.removeIf(
                    each -> each.root().equals("var") && each.names().indexOf(name) == 1);
            link(member(module, "var." + name, variable.at()), module, references, Set.of());
            variable.fallback()
                    .map(Reference::in)
                    .orElse(List.of())
                    .forEach(
                            each -> diagnostics.error(each.at(), "the default of a variable cannot refer to anything"));
        });
        module.locals()
                .forEach((name, local) -> link(
                        member(module, "local." + name, local.at()),
                        module,
                        Reference.in(local.expression()),
                        Set.of()));
        module.outputs().forEach((name, output) -> {
            String node = member(module, "output." + name, output.at());
            link(node, module, Reference.in(output.value()), Set.of());
            link(node, module, referencesIn(output.preconditions()), Set.of());
            link(node, module, output.dependsOn(), Set.of());
        });
        module.resources().values().forEach(resource -> add(module, resource, inherited));
        module.checks()
                .forEach((name, check) -> link(
                        member(module, "check." + name, check.at()),
                        module,
                        referencesIn(check.assertions()),
                        Set.of()));
        module.calls().values().forEach(call -> {
            ModuleConfig child = call.module();
            String expansion = node(expansionOf(child), call.at());
            graph.depend(member(module, "module." + call.name(), call.at()), expansion);
            if (!module.prefix().isEmpty()) {
                graph.depend(expansion, expansionOf(module));
            }
            call.repetition().expressions().forEach(each -> link(expansion, module, Reference.in(each), Set.of()));
            Set<String> explicit = linkExplicitly(expansion, module, call.dependsOn());
            explicit.addAll(inherited);
            add(child, explicit);
            call.arguments()
                    .forEach((name, argument) -> link(
                            node(child.prefix() + "var." + name, argument.at()),
                            module,
                            Reference.in(argument.expression()),
                            call.repetition().symbols()));
        });
    }

    private void add(ModuleConfig module, ResourceConfig resource, Set<String> inherited) {
        String node = member(module, resource.localName(), resource.at());
        Set<String> symbols = new HashSet<>(resource.repetition().symbols());
        graph.depend(node, resource.provider().normalized().toString());
        resource.repetition().expressions().forEach(each -> link(node, module, Reference.in(each), Set.of()));
        link(node, module, referencesIn(resource.body()), symbols);
        link(node, module, referencesIn(resource.lifecycle().preconditions()), symbols);
        resource.lifecycle().replaceTriggers().forEach(each -> link(node, module, Reference.in(each), symbols));
        symbols.add("self");
        link(node, module, referencesIn(resource.lifecycle().postconditions()), symbols);
        Set<String> explicit = linkExplicitly(node, module, resource.dependsOn());
        // A data source waits for a resource that it names itself, but not for the dependencies of that resource.
        explicit.removeIf(resources::containsKey);
        explicit.addAll(inherited);
        awaited.put(node, explicit);
    }

    /// Adds the edges of a `depends_on`, and returns the nodes that data sources wait for. As in
    /// OpenTofu, these are the blocks that it names as a whole, without a key or an output.
    private Set<String> linkExplicitly(String node, ModuleConfig module, List<Reference> dependsOn) {
        Set<String> targets = link(node, module, dependsOn, Set.of());
        targets.retainAll(dependsOn.stream().map(each -> module.prefix() + each).toList());
        return targets;
    }

    /// Makes the imported resource depend on everything that its `import` block refers to.
    private void addImport(ModuleConfig root, Import block) {
        ResourceConfig resource = resources.get(block.block());
        if (resource == null || resource.isData()) {
            diagnostics.error(
                    block.at(), "`to` must be the address of a resource in the configuration; write its block first");
            return;
        }
        if (!block.provider()
                .orElse(resource.provider())
                .normalized()
                .equals(resource.provider().normalized())) {
            diagnostics.error(block.at(), "the provider must be the same as that of " + resource.block());
        }
        block.repetition().expressions().forEach(each -> link(resource.block(), root, Reference.in(each), Set.of()));
        block.expressions()
                .forEach(each -> link(
                        resource.block(),
                        root,
                        Reference.in(each),
                        block.repetition().symbols()));
    }

    private Set<String> link(String node, ModuleConfig module, List<Reference> references, Set<String> symbols) {
        Set<String> targets = new LinkedHashSet<>();
        for (Reference reference : references) {
            if (!symbols.contains(reference.root())) {
                switch (Referent.of(reference, module)) {
                    case Referent.Missing(String problem) -> diagnostics.error(reference.at(), problem);
                    case Referent.Constant _ -> {}
                    case Referent.OfVariable(String name) -> targets.add(module.prefix() + "var." + name);
                    case Referent.OfLocal(String name) -> targets.add(module.prefix() + "local." + name);
                    case Referent.OfResource(ResourceConfig resource) -> {
                        if (!node.equals(checkOf.getOrDefault(resource.block(), node))) {
                            diagnostics.error(
                                    reference.at(), resource.localName() + " can be used only inside its check block");
                        }
                        targets.add(resource.block());
                    }
                    case Referent.OfModule(ModuleConfig.Call call, Optional<String> output) ->
                        targets.add(output.map(name -> call.module().prefix() + "output." + name)
                                .orElse(wholeOf(call.module())));
                }
            }
        }
        targets.forEach(target -> graph.depend(node, target));
        return targets;
    }

    private static List<Reference> referencesIn(List<CustomCondition> conditions) {
        return conditions.stream()
                .flatMap(each -> Stream.of(each.condition(), each.message()))
                .flatMap(each -> Reference.in(each).stream())
                .toList();
    }

    private static List<Reference> referencesIn(Body body) {
        List<Reference> found = new ArrayList<>();
        body.attributes().forEach(each -> found.addAll(Reference.in(each.expression())));
        for (Block block : body.blocks()) {
            if (block.type().equals("dynamic")) {
                String iterator = iteratorOf(block);
                block.body().attribute("for_each").ifPresent(each -> found.addAll(Reference.in(each.expression())));
                block.body()
                        .attribute("labels")
                        .ifPresent(each -> Reference.in(each.expression()).stream()
                                .filter(reference -> !reference.root().equals(iterator))
                                .forEach(found::add));
                block.body()
                        .blocks()
                        .forEach(content -> referencesIn(content.body()).stream()
                                .filter(reference -> !reference.root().equals(iterator))
                                .forEach(found::add));
            } else {
                found.addAll(referencesIn(block.body()));
            }
        }
        return found;
    }

    /// Returns the name by which the content of a `dynamic` block refers to its element.
    public static String iteratorOf(Block dynamic) {
        return dynamic.body()
                .attribute("iterator")
                .flatMap(each -> Reference.of(each.expression()))
                .map(Reference::root)
                .orElse(dynamic.labels().isEmpty() ? "" : dynamic.labels().getFirst());
    }
}
