package io.althing.stacks.graph;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// A directed graph of nodes and their dependencies. No method is recursive, so long chains cannot
/// overflow the stack.
public final class DependencyGraph<N> {
    private final Map<N, Set<N>> dependencies = new LinkedHashMap<>();

    public void add(N node) {
        dependencies.computeIfAbsent(node, _ -> new LinkedHashSet<>());
    }

    /// Records that `node` depends on `dependency`, and adds both nodes if they are missing.
    public void depend(N node, N dependency) {
        dependencies.computeIfAbsent(node, _ -> new LinkedHashSet<>()).add(dependency);
        add(dependency);
    }

    public DependencyGraph<N> copy() {
        DependencyGraph<N> copy = new DependencyGraph<>();
        dependencies.forEach((node, all) -> copy.dependencies.put(node, new LinkedHashSet<>(all)));
        return copy;
    }

    public Set<N> nodes() {
        return Collections.unmodifiableSet(dependencies.keySet());
    }

    public Set<N> dependenciesOf(N node) {
        return Collections.unmodifiableSet(dependencies.getOrDefault(node, Set.of()));
    }

    /// Returns all direct and indirect dependencies of `node`.
    public Set<N> allDependenciesOf(N node) {
        return reach(node, _ -> false);
    }

    /// Returns the nearest dependencies of `node` that match `wanted`. The search continues through
    /// dependencies that do not match, and stops at those that do.
    public Set<N> nearest(N node, Predicate<N> wanted) {
        Set<N> found = reach(node, wanted);
        found.removeIf(wanted.negate());
        return found;
    }

    private Set<N> reach(N node, Predicate<N> isEnd) {
        Set<N> found = new LinkedHashSet<>();
        Deque<N> open = new ArrayDeque<>(dependenciesOf(node));
        while (!open.isEmpty()) {
            N next = open.removeFirst();
            if (found.add(next) && !isEnd.test(next)) {
                open.addAll(dependenciesOf(next));
            }
        }
        return found;
    }

    /// Returns the nodes, each after its dependencies. It omits nodes that depend on a cycle.
    public List<N> sorted() {
        Map<N, List<N>> dependants = dependants();
        List<N> sorted = new ArrayList<>();
        Map<N, Integer> missing = new HashMap<>();
        Deque<N> free = new ArrayDeque<>();
        dependencies.forEach((node, all) -> {
            missing.put(node, all.size());
            if (all.isEmpty()) {
                free.add(node);
            }
        });
        while (!free.isEmpty()) {
            N next = free.removeFirst();
            sorted.add(next);
            for (N dependant : dependants.getOrDefault(next, List.of())) {
                if (missing.merge(dependant, -1, Integer::sum) == 0) {
                    free.add(dependant);
                }
            }
        }
        return sorted;
    }

    /// Returns each group of nodes that depend on each other.
    public List<Set<N>> cycles() {
        Set<N> left = new LinkedHashSet<>(nodes());
        sorted().forEach(left::remove);
        List<Set<N>> cycles = new ArrayList<>();
        while (!left.isEmpty()) {
            N next = left.iterator().next();
            left.remove(next);
            Set<N> group = allDependenciesOf(next);
            if (group.contains(next)) {
                group.removeIf(other -> !allDependenciesOf(other).contains(next));
                left.removeAll(group);
                cycles.add(group);
            }
        }
        return cycles;
    }

    Map<N, List<N>> dependants() {
        Map<N, List<N>> dependants = new HashMap<>();
        dependencies.forEach((node, all) -> all.forEach(
                each -> dependants.computeIfAbsent(each, _ -> new ArrayList<>()).add(node)));
        return dependants;
    }
}
