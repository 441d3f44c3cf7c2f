package io.althing.stacks.engine;

import static java.util.Objects.requireNonNull;

import com.google.gson.JsonObject;
import io.althing.format.hcl.value.Value;
import io.althing.stacks.StackException;
import io.althing.stacks.config.ResourceConfig;
import io.althing.stacks.graph.DependencyGraph;
import io.althing.stacks.graph.GraphWalk;
import io.althing.stacks.plan.OutputChange;
import io.althing.stacks.plan.Plan;
import io.althing.stacks.plan.PlanOptions;
import io.althing.stacks.resource.ValuePaths;
import io.althing.stacks.state.JournaledState;
import io.althing.stacks.state.ObjectAddress;
import io.althing.stacks.state.ProviderAddress;
import io.althing.stacks.state.ResourceAddress;
import io.althing.stacks.state.StateObject;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/// Creates a plan. It walks the configuration in dependency order and plans each resource instance.
/// It also plans the removal of stored objects that are no longer configured.
final class Planner implements GraphWalk.Visitor<String> {
    private final StackContext context;
    private final PlanOptions options;
    private final JournaledState basis;
    private final ObjectMoves mover;
    private final SortedMap<ResourceAddress, ResourceAddress> moves;
    private final Map<ObjectAddress, StateObject> objects;
    private final Map<String, List<ObjectAddress>> storedByBlock;
    private final PlanSelection selection;
    private final Set<String> createdFirst;
    private final ObjectPlanner planner;
    private final Problems problems = new Problems();
    private final Set<String> providerInputs = new HashSet<>();

    Planner(StackContext context, PlanOptions options, JournaledState basis) {
        this.context = context;
        this.options = options;
        this.basis = basis;
        this.mover = new ObjectMoves(context);
        this.moves = mover.of(basis.state().objects().keySet().stream()
                .map(ObjectAddress::resource)
                .collect(Collectors.toSet()));
        this.objects =
                new ConcurrentHashMap<>(ObjectMoves.apply(moves, basis.state().objects()));
        this.storedByBlock = objects.keySet().stream()
                .sorted()
                .collect(Collectors.groupingBy(each -> each.resource().block()));
        this.selection = new PlanSelection(context, options, objects);
        this.createdFirst = createdFirst();
        this.planner = new ObjectPlanner(context, options, objects, createdFirst);
    }

    /// Rejects the move of an instance whose creation has an unknown outcome. The object may exist
    /// but has no state entry to move, so the apply would create a duplicate at the new address.
    private void requireKnownOutcomes() {
        var unknown = options.assumesNotCreated() ? Set.<ResourceAddress>of() : basis.unknownCreations();
        mover.of(unknown)
                .forEach((from, to) -> problems.add(from + " cannot move to " + to
                        + ", because the outcome of its creation is unknown. If it exists, use `ctl stack import` with"
                        + " the old configuration; if not, apply with --assume-not-created"));
    }

    /// Returns the blocks that are replaced with `create_before_destroy`. The dependencies of such
    /// a block are included too, because otherwise the steps would form a cycle.
    private Set<String> createdFirst() {
        Deque<String> open = new ArrayDeque<>();
        context.graph().resources().values().stream()
                .filter(each -> each.lifecycle().createsBeforeDestroy())
                .forEach(each -> open.add(each.block()));
        objects.forEach((address, object) -> {
            String block = address.resource().block();
            if (address.isDeposed() || (object.isCreateBeforeDestroy() && context.resource(block) == null)) {
                open.add(block);
            }
        });
        Set<String> blocks = new HashSet<>();
        while (!open.isEmpty()) {
            String block = open.removeFirst();
            if (blocks.add(block)) {
                open.addAll(context.graph().resourcesBefore(block));
                stored(block)
                        .forEach(each ->
                                open.addAll(requireNonNull(objects.get(each)).dependencies()));
            }
        }
        return blocks;
    }

    private List<ObjectAddress> stored(String block) {
        return storedByBlock.getOrDefault(block, List.of());
    }

    Plan plan() {
        requireKnownOutcomes();
        DependencyGraph<String> all = context.graph().graph();
        DependencyGraph<String> graph = new DependencyGraph<>();
        for (String node : all.nodes()) {
            graph.add(node);
            all.dependenciesOf(node).forEach(each -> graph.depend(node, each));
        }
        objects.forEach((address, object) -> graph.depend(
                address.resource().block(),
                context.providerOf(address, object).normalized().toString()));
        context.configuration()
                .providers()
                .keySet()
                .forEach(each -> providerInputs.addAll(all.allDependenciesOf(each.toString())));
        boolean isDone = GraphWalk.run(graph, context.parallelism(), this);
        problems.throwIfAny();
        if (!isDone) {
            throw new StackException("the plan was interrupted");
        }
        planner.requireReplacements();
        if (selection.isWhole() && !options.destroys()) {
            planner.runChecks();
        }
        return new Plan(
                options,
                basis,
                context.configuration().fingerprint(),
                new TreeMap<>(objects),
                moves,
                planner.imports(),
                planner.changes(),
                planner.drift(),
                outputs(),
                createdFirst);
    }

    @Override
    public List<GraphWalk.Task> tasksOf(String node) {
        ResourceConfig resource = context.resource(node);
        boolean isSelected =
                selection.nodes().contains(node) && !context.graph().belongsToCheck(node);
        // A destroy plan evaluates only the nodes that the providers' configurations need.
        boolean isEvaluated = options.destroys()
                ? providerInputs.contains(node) && (resource == null || resource.isData())
                : isSelected;
        List<GraphWalk.Task> tasks = new ArrayList<>();
        Map<ResourceAddress, ResourceInstance> instances = Map.of();
        if (isEvaluated && resource != null) {
            instances = ResourceInstance.allOf(resource, planner.evaluation());
            instances.keySet().forEach(mover::requireNotMoved);
            planner.expectImports(ImportIds.of(
                    resource, instances.keySet(), planner.evaluation().root()));
            Set<String> dependencies = context.graph().resourcesBefore(node);
            instances.values().stream()
                    .filter(each -> options.destroys() || selection.covers(each.address()))
                    .forEach(each -> tasks.add(new GraphWalk.Task(
                            resource.provider().type(),
                            Problems.about(resource, each.address(), () -> planner.plan(each, dependencies)))));
        } else if (isEvaluated) {
            planner.evaluation().settle(node);
        }
        for (ObjectAddress address : stored(node)) {
            if ((address.isDeposed() || !instances.containsKey(address.resource()))
                    && selection.covers(address.resource())) {
                ProviderAddress provider = context.providerOf(address, requireNonNull(objects.get(address)));
                tasks.add(new GraphWalk.Task(
                        provider.type(),
                        Problems.about(resource, address, () -> planner.planRemoval(address, provider))));
            }
        }
        return tasks;
    }

    @Override
    public void failed(String node, Throwable failure) {
        problems.add(failure);
    }

    @Override
    public boolean isStopped() {
        return context.stopped().get();
    }

    private List<OutputChange> outputs() {
        SortedMap<String, JsonObject> stored = basis.state().outputs();
        SortedSet<String> names = new TreeSet<>(stored.keySet());
        Set<String> declared = context.configuration().root().outputs().keySet();
        names.addAll(declared);
        List<OutputChange> changes = new ArrayList<>();
        for (String name : names) {
            String node = "output." + name;
            Value before = stored.containsKey(name) ? StoredOutputs.decode(stored.get(name)) : Value.NULL;
            Value after = selection.isWhole() ? Value.NULL : before;
            if (options.destroys() && !Collections.disjoint(context.graph().resourcesBefore(node), selection.nodes())) {
                after = Value.NULL;
            } else if (!options.destroys()
                    && declared.contains(name)
                    && selection.nodes().contains(node)) {
                after = planner.evaluation().root().output(name);
            }
            if (!ValuePaths.isSame(before, after) || (!after.isNull() && before.isSensitive() != after.isSensitive())) {
                changes.add(new OutputChange(name, before, after));
            }
        }
        return changes;
    }
}
