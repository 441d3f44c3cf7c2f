package io.althing.stacks.engine;

import io.althing.stacks.StackException;
import io.althing.stacks.config.AddressPattern;
import io.althing.stacks.graph.DependencyGraph;
import io.althing.stacks.plan.PlanOptions;
import io.althing.stacks.plan.ResourceChange;
import io.althing.stacks.state.ModulePath;
import io.althing.stacks.state.ObjectAddress;
import io.althing.stacks.state.ResourceAddress;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Selects the part of a stack that a plan covers. Without targets, that is the whole stack. A
/// normal plan covers its targets and their dependencies. A destroy plan covers its targets and
/// everything that depends on them.
final class PlanSelection {
    private final StackContext context;
    private final List<List<ModulePath.Call>> targets;
    private final Set<String> named = new HashSet<>();
    private final Set<String> nodes = new LinkedHashSet<>();

    private final DependencyGraph<String> graph;

    PlanSelection(StackContext context, PlanOptions options, Set<ObjectAddress> stored, DependencyGraph<String> graph) {
        this.context = context;
        this.graph = graph;
        this.targets = options.targets().stream().map(ResourceAddress::parts).toList();
        if (targets.isEmpty()) {
            nodes.addAll(graph.nodes());
            return;
        }
        for (String target : options.targets()) {
            String start = AddressPattern.of(target).block() + ".";
            context.graph().resources().keySet().stream()
                    .filter(block -> (block + ".").startsWith(start))
                    .forEach(named::add);
        }
        nodes.addAll(named);
        stored.stream().map(ObjectAddress::resource).filter(this::isTarget).forEach(each -> nodes.add(each.block()));
        List.copyOf(nodes).forEach(block -> nodes.addAll(graph.allDependenciesOf(block)));
        Set<String> leftOut = new HashSet<>(context.graph().resources().keySet());
        leftOut.removeAll(nodes);
        stored.stream()
                .filter(each -> isUnreferenced(each) && !covers(each))
                .forEach(each -> leftOut.add(each.resource().module().block()));
        context.configuration().root().outputs().keySet().forEach(name -> addOutput("output." + name, leftOut));
    }

    /// Throws if a target is mistyped, or if the targets leave out one end of a move.
    void validate(PlanOptions options, Map<ResourceAddress, ResourceAddress> moves) {
        moves.forEach((from, to) -> {
            if (!isTarget(from) || !isTarget(to)) {
                throw new StackException(
                        from + " moves to " + to + "; add both addresses to the targets, or apply without targets");
            }
        });
        for (String target : options.targets()) {
            String name = AddressPattern.of(target).block();
            if (!name.contains(".")
                    || Stream.concat(nodes.stream(), moves.keySet().stream().map(ResourceAddress::block))
                            .noneMatch(block -> (block + ".").startsWith(name + "."))) {
                throw new StackException("--target " + target + " is neither in the configuration nor in the state");
            }
        }
    }

    /// Returns the objects that a destroy plan covers.
    ///
    /// @param dependencies the blocks on which each existing object depends
    Set<ObjectAddress> withDependants(Map<ObjectAddress, Set<String>> dependencies) {
        Set<ObjectAddress> found = new HashSet<>(dependencies.keySet());
        found.removeIf(address -> !isTarget(address.resource()));
        Deque<ObjectAddress> open = new ArrayDeque<>(isWhole() ? Set.of() : found);
        while (!open.isEmpty()) {
            ResourceAddress next = open.removeFirst().resource();
            String block = next.block();
            dependencies.forEach((address, blocks) -> {
                if (blocks.contains(block)
                        && !address.resource().module().isSiblingOf(next.module())
                        && found.add(address)) {
                    open.add(address);
                }
            });
        }
        return found;
    }

    private void addOutput(String node, Set<String> leftOut) {
        Set<String> needed = graph.allDependenciesOf(node);
        if (Collections.disjoint(needed, leftOut)) {
            nodes.add(node);
            nodes.addAll(needed);
        }
    }

    /// Returns the instances that exist once the changes are applied.
    static Set<ResourceAddress> instancesAfter(Set<ObjectAddress> stored, Collection<ResourceChange> changes) {
        Set<ObjectAddress> objects = new HashSet<>(stored);
        for (ResourceChange change : changes) {
            if (change.after().isNull()) {
                objects.remove(change.address());
            } else {
                objects.add(change.address());
            }
        }
        return objects.stream()
                .filter(each -> !each.isDeposed())
                .map(ObjectAddress::resource)
                .collect(Collectors.toSet());
    }

    boolean isWhole() {
        return targets.isEmpty();
    }

    Set<String> nodes() {
        return nodes;
    }

    boolean isTarget(ResourceAddress address) {
        return isWhole() || targets.stream().anyMatch(address::isWithin);
    }

    /// Returns whether a normal plan covers an object.
    boolean covers(ObjectAddress object) {
        ResourceAddress address = object.resource();
        boolean isNeeded = isUnreferenced(object)
                ? nodes.contains(address.module().block())
                : nodes.contains(address.block()) && !named.contains(address.block());
        return isNeeded || isTarget(address);
    }

    /// Nothing refers to a deposed object or to a removed block, except through its whole module.
    private boolean isUnreferenced(ObjectAddress object) {
        return object.isDeposed() || context.resource(object.resource().block()) == null;
    }
}
