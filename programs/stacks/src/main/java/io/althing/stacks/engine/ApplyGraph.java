package io.althing.stacks.engine;

import static java.util.Objects.requireNonNull;

import io.althing.stacks.StackException;
import io.althing.stacks.graph.DependencyGraph;
import io.althing.stacks.plan.Plan;
import io.althing.stacks.plan.PlannedAction;
import io.althing.stacks.plan.ResourceChange;
import io.althing.stacks.state.ApplyListener.Step;
import io.althing.stacks.state.ObjectAddress;
import io.althing.stacks.state.StateObject;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The steps that apply a plan, and the dependencies between them.
///
/// The graph contains the nodes of the configuration, and adds marker nodes before and after the
/// steps of each block. Dependencies connect these markers, so two blocks with many instances need
/// only a few edges.
final class ApplyGraph {
    /// A step, and the planned change that it belongs to.
    ///
    /// @param deposed if the step creates a replacement before the old object is destroyed, the
    ///     address to which the old object moves; otherwise null
    record Work(Step step, ResourceChange change, @Nullable ObjectAddress deposed) {}

    /// The deletions in one block that run before, or after, the writes of related blocks.
    private record Deletions(String block, boolean areLast) {
        String start() {
            return block + (areLast ? " (destroy last)" : " (destroy)");
        }

        String end() {
            return start() + " (done)";
        }
    }

    private static final String WRITING = " (start)";

    final DependencyGraph<String> graph = new DependencyGraph<>();
    final Map<String, Work> works = new LinkedHashMap<>();
    private final Set<String> writing = new HashSet<>();
    private final Map<String, Set<Deletions>> deleting = new HashMap<>();
    private final Plan plan;

    /// Orders the steps of a plan.
    ///
    /// @throws StackException if the dependencies allow no order
    ApplyGraph(StackContext context, Plan plan) {
        this.plan = plan;
        DependencyGraph<String> config = context.graph().graph();
        for (String node : plan.nodes()) {
            graph.depend(node, node + WRITING);
            config.dependenciesOf(node).forEach(each -> graph.depend(node + WRITING, each));
        }
        plan.pending().forEach(this::add);
        if (!deleting.isEmpty()) {
            orderDeletions(context);
        }
        if (!graph.cycles().isEmpty()) {
            throw new StackException("these steps would wait for each other, because dependencies have changed: "
                    + graph.cycles().getFirst().stream()
                            .filter(works::containsKey)
                            .toList() + "; apply the changes in parts, for example with --target");
        }
    }

    private void add(ResourceChange change) {
        ObjectAddress address = change.address();
        switch (change.action()) {
            // A forgotten object is not in the refreshed state, which the apply saves first.
            case NO_OP, FORGET -> {}
            case CREATE, READ, UPDATE -> write(change.action().words().getFirst(), change, null);
            case DELETE -> delete(address, change);
            case REPLACE -> graph.depend(write("create", change, null), delete(address, change));
            case REPLACE_CREATING_FIRST -> {
                ObjectAddress deposed = new ObjectAddress(
                        address.resource(), UUID.randomUUID().toString().substring(0, 8));
                graph.depend(delete(deposed, change), write("create", change, deposed));
            }
        }
    }

    private String write(String action, ResourceChange change, @Nullable ObjectAddress deposed) {
        String block = change.address().resource().block();
        writing.add(block);
        return between(block + WRITING, new Work(new Step(action, change.address()), change, deposed), block);
    }

    private String delete(ObjectAddress address, ResourceChange change) {
        Deletions group = deletionsOf(change);
        deleting.computeIfAbsent(group.block, _ -> new HashSet<>()).add(group);
        return between(group.start(), new Work(new Step("delete", address), change, null), group.end());
    }

    private Deletions deletionsOf(ResourceChange change) {
        ObjectAddress address = change.address();
        return new Deletions(
                address.resource().block(),
                change.action() == PlannedAction.DELETE
                        ? address.isDeposed()
                                || requireNonNull(plan.refreshed().get(address)).isCreateBeforeDestroy()
                        : change.action() == PlannedAction.REPLACE_CREATING_FIRST);
    }

    private String between(String first, Work work, String last) {
        String id = work.step().id();
        works.put(id, work);
        graph.depend(id, first);
        graph.depend(last, id);
        return id;
    }

    /// Adds the edges for the dependencies of the changed objects, in the state and the configuration.
    private void orderDeletions(StackContext context) {
        DependencyGraph<String> config =
                context.graph().graphWith(plan.refreshed().keySet());
        Map<String, Set<String>> configured = new HashMap<>();
        for (ResourceChange change : plan.pending()) {
            String block = change.address().resource().block();
            StateObject object = plan.refreshed().get(change.address());
            Set<String> dependencies = new HashSet<>(object == null ? List.of() : object.dependencies());
            boolean isDeposed = change.address().isDeposed();
            if (isDeposed && change.action().deletes() && writing.contains(block)) {
                separate(deletionsOf(change), block);
            }
            if (context.resource(block) != null
                    && (change.after().isPresent()
                            || isDeposed
                            || plan.options().destroys())) {
                dependencies.addAll(configured.computeIfAbsent(block, config::allDependenciesOf));
            }
            dependencies.remove(block);
            dependencies.forEach(dependency -> order(change, block, dependency));
        }
    }

    private void order(ResourceChange change, String block, String dependency) {
        Set<Deletions> others = deleting.getOrDefault(dependency, Set.of());
        if (change.after().isPresent()) {
            others.forEach(other -> separate(other, block));
        }
        if (change.action().deletes()) {
            Deletions own = deletionsOf(change);
            others.forEach(other -> graph.depend(other.start(), own.end()));
            if (writing.contains(dependency)) {
                separate(own, dependency);
            }
        }
    }

    private void separate(Deletions deletions, String written) {
        if (deletions.areLast) {
            graph.depend(deletions.start(), written);
        } else {
            graph.depend(written + WRITING, deletions.end());
        }
    }

    /// Returns each step with the steps that it directly waits for.
    Map<Step, List<Step>> steps() {
        Map<String, List<Step>> behind = new HashMap<>();
        Map<Step, List<Step>> steps = new LinkedHashMap<>();
        works.forEach((id, work) -> {
            List<List<Step>> parts = graph.dependenciesOf(id).stream()
                    .map(node -> behind.computeIfAbsent(node, this::stepsAt))
                    .toList();
            steps.put(
                    work.step(),
                    parts.size() == 1
                            ? parts.getFirst()
                            : parts.stream().flatMap(List::stream).distinct().toList());
        });
        return steps;
    }

    private List<Step> stepsAt(String node) {
        Set<String> ids = works.containsKey(node) ? Set.of(node) : graph.nearest(node, works::containsKey);
        return ids.stream().map(id -> requireNonNull(works.get(id)).step()).toList();
    }
}
