package io.althing.stacks.engine;

import static java.util.Objects.requireNonNull;

import io.althing.stacks.StackException;
import io.althing.stacks.config.ConfigGraph;
import io.althing.stacks.graph.DependencyGraph;
import io.althing.stacks.plan.Plan;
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
import java.util.stream.Stream;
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

    private static final String WRITING = " (start)";
    private static final String DELETING = " (destroy)";
    private static final String DELETED = " (destroyed)";

    final DependencyGraph<String> graph = new DependencyGraph<>();
    final Map<String, Work> works = new LinkedHashMap<>();
    private final Set<String> writing = new HashSet<>();
    private final Set<String> deleting = new HashSet<>();
    private final Plan plan;

    ApplyGraph(StackContext context, Plan plan, Set<String> nodes) {
        this.plan = plan;
        DependencyGraph<String> config = context.graph().graph();
        for (String node : nodes) {
            graph.depend(node, node + WRITING);
            config.dependenciesOf(node).forEach(each -> graph.depend(node + WRITING, each));
        }
        plan.pending().forEach(this::add);
        if (!deleting.isEmpty()) {
            DependencyGraph<String> order = order(context.graph());
            order.nodes()
                    .forEach(block -> order.dependenciesOf(block).forEach(dependency -> separate(block, dependency)));
        }
        if (!graph.cycles().isEmpty()) {
            throw new StackException("these steps would wait for each other: "
                    + graph.cycles().getFirst() + "; apply them in parts with --target");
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
        String block = address.resource().block();
        deleting.add(block);
        return between(block + DELETING, new Work(new Step("delete", address), change, null), block + DELETED);
    }

    private String between(String first, Work work, String last) {
        String id = work.step().id();
        works.put(id, work);
        graph.depend(id, first);
        graph.depend(last, id);
        return id;
    }

    /// Returns the dependencies of the blocks that change. It combines the dependencies in the
    /// state with those in the configuration. If the combination has a cycle, it uses only the
    /// state's, or only the configuration's if the state's have a cycle too.
    private DependencyGraph<String> order(ConfigGraph config) {
        DependencyGraph<String> both = new DependencyGraph<>();
        DependencyGraph<String> stored = new DependencyGraph<>();
        DependencyGraph<String> configured = new DependencyGraph<>();
        for (ResourceChange change : plan.pending()) {
            String block = change.address().resource().block();
            StateObject object = plan.refreshed().get(change.address());
            for (String each : object == null ? List.<String>of() : object.dependencies()) {
                stored.depend(block, each);
                both.depend(block, each);
            }
        }
        Stream.concat(writing.stream(), deleting.stream())
                .forEach(block -> config.resourcesBefore(block).forEach(each -> {
                    configured.depend(block, each);
                    both.depend(block, each);
                }));
        return Stream.of(both, stored)
                .filter(each -> each.cycles().isEmpty())
                .findFirst()
                .orElse(configured);
    }

    private void separate(String block, String dependency) {
        if (deleting.contains(block) && deleting.contains(dependency)) {
            graph.depend(dependency + DELETING, block + DELETED);
        }
        deleteAround(block, dependency);
        deleteAround(dependency, block);
    }

    private void deleteAround(String deleted, String written) {
        if (!deleting.contains(deleted) || !writing.contains(written)) {
            return;
        }
        if (plan.createdFirst().contains(deleted)) {
            graph.depend(deleted + DELETING, written);
        } else {
            graph.depend(written + WRITING, deleted + DELETED);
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
