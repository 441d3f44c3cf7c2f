package io.althing.stacks.engine;

import io.althing.stacks.StackException;
import io.althing.stacks.graph.DependencyGraph;
import io.althing.stacks.plan.PlanOptions;
import io.althing.stacks.state.InstanceKey;
import io.althing.stacks.state.ModulePath;
import io.althing.stacks.state.ObjectAddress;
import io.althing.stacks.state.ResourceAddress;
import io.althing.stacks.state.StateObject;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Selects the part of a stack that a plan covers. Without targets, that is the whole stack. A
/// normal plan covers its targets and their dependencies. A destroy plan covers its targets and
/// everything that depends on them.
final class PlanSelection {
    private final StackContext context;
    private final List<List<ModulePath.Call>> targets;
    private final Set<String> named = new HashSet<>();
    private final Set<String> nodes = new LinkedHashSet<>();

    PlanSelection(StackContext context, PlanOptions options, Map<ObjectAddress, StateObject> objects) {
        this.context = context;
        this.targets = options.targets().stream().map(ResourceAddress::parts).toList();
        DependencyGraph<String> graph = context.graph().graph();
        Set<String> blocks = new LinkedHashSet<>(context.graph().resources().keySet());
        objects.keySet().forEach(address -> blocks.add(address.resource().block()));
        if (targets.isEmpty()) {
            nodes.addAll(graph.nodes());
            nodes.addAll(blocks);
            return;
        }
        for (String target : options.targets()) {
            String name = ResourceAddress.parts(target).stream()
                    .map(ModulePath.Call::name)
                    .collect(Collectors.joining("."));
            List<String> matches = blocks.stream()
                    .filter(block -> (block + ".").startsWith(name + "."))
                    .toList();
            if (matches.isEmpty() || !name.contains(".")) {
                throw new StackException("--target " + target + " is neither in the configuration nor in the state");
            }
            named.addAll(matches);
        }
        nodes.addAll(named);
        if (options.destroys()) {
            addDependants(objects);
        } else {
            named.forEach(block -> nodes.addAll(graph.allDependenciesOf(block)));
            context.configuration().root().outputs().keySet().forEach(name -> addOutput("output." + name));
        }
    }

    private void addDependants(Map<ObjectAddress, StateObject> objects) {
        objects.forEach((address, object) -> {
            String block = address.resource().block();
            if (!Collections.disjoint(object.dependencies(), named)
                    || !Collections.disjoint(context.graph().resourcesBefore(block), named)) {
                nodes.add(block);
            }
        });
    }

    private void addOutput(String node) {
        Set<String> needed = context.graph().resourcesBefore(node);
        boolean hasKeys = targets.stream()
                .flatMap(List::stream)
                .anyMatch(part -> !part.key().equals(InstanceKey.NONE));
        if (nodes.containsAll(needed) && !(hasKeys && !Collections.disjoint(needed, named))) {
            nodes.add(node);
            nodes.addAll(context.graph().graph().allDependenciesOf(node));
        }
    }

    boolean isWhole() {
        return targets.isEmpty();
    }

    Set<String> nodes() {
        return nodes;
    }

    boolean covers(ResourceAddress address) {
        return named.contains(address.block())
                ? targets.stream().anyMatch(address::isWithin)
                : nodes.contains(address.block());
    }
}
