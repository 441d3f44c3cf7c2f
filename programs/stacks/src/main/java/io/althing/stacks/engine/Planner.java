package io.althing.stacks.engine;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.format.hcl.value.Value;
import io.althing.stacks.StackException;
import io.althing.stacks.config.ConfigGraph;
import io.althing.stacks.config.ModuleConfig;
import io.althing.stacks.config.ResourceConfig;
import io.althing.stacks.graph.DependencyGraph;
import io.althing.stacks.graph.GraphWalk;
import io.althing.stacks.plan.OutputChange;
import io.althing.stacks.plan.Plan;
import io.althing.stacks.plan.PlanOptions;
import io.althing.stacks.plan.PlannedAction;
import io.althing.stacks.plan.ResourceChange;
import io.althing.stacks.resource.ValuePaths;
import io.althing.stacks.scope.Evaluation;
import io.althing.stacks.scope.ModuleScope;
import io.althing.stacks.state.JournaledState;
import io.althing.stacks.state.ObjectAddress;
import io.althing.stacks.state.ProviderAddress;
import io.althing.stacks.state.ResourceAddress;
import io.althing.stacks.state.StateObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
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

    private final DependencyGraph<String> graph;

    /// The objects that a destroy plan covers.
    private final Set<ObjectAddress> doomed = new HashSet<>();

    Planner(StackContext context, PlanOptions options, JournaledState basis, Evaluation.Stage stage) {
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
        this.graph = context.graph().graphWith(objects.keySet());
        objects.forEach((address, object) -> graph.depend(
                address.resource().block(),
                context.providerOf(address, object).normalized().toString()));
        this.selection = new PlanSelection(context, options, objects.keySet(), graph);
        this.createdFirst = createdFirst();
        this.planner = new ObjectPlanner(context, options, objects, createdFirst, graph, stage);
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
        Set<String> blocks = new HashSet<>();
        context.graph().resources().forEach((block, resource) -> {
            if (resource.lifecycle().createsBeforeDestroy() && selection.nodes().contains(block)) {
                blocks.add(block);
                blocks.addAll(context.graph().resourcesBefore(block));
            }
        });
        return blocks;
    }

    private List<ObjectAddress> stored(String block) {
        return storedByBlock.getOrDefault(block, List.of());
    }

    Plan plan() {
        requireKnownOutcomes();
        selection.validate(options, moves);
        if (options.destroys() && !objects.isEmpty()) {
            var normal = new PlanOptions(false, options.targets(), List.of(), options.assumesNotCreated());
            doomed.addAll(new Planner(context, normal, basis, Evaluation.Stage.BEFORE_DESTROY).selectForDestruction());
            context.configuration()
                    .providers()
                    .keySet()
                    .forEach(each -> providerInputs.addAll(graph.allDependenciesOf(each.toString())));
        }
        walk();
        mover.requireNoMissedMove(planner.changes());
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
                createdFirst,
                options.destroys() ? Set.of() : selection.nodes());
    }

    private void walk() {
        boolean isDone = GraphWalk.run(graph, context.parallelism(), this);
        problems.throwIfAny();
        if (!isDone) {
            throw new StackException("the plan was interrupted");
        }
        for (ModuleConfig module : context.configuration().root().withDescendants()) {
            module.calls().forEach((name, call) -> {
                if (!options.destroys() && selection.nodes().contains(ConfigGraph.expansionOf(call.module()))) {
                    for (ModuleScope scope : planner.evaluation().scopes(module.prefix())) {
                        mover.requireNotMoved(
                                scope.path().prefix() + "module." + name,
                                scope.children(name).keySet());
                    }
                }
            });
        }
    }

    /// Plans normally, as OpenTofu does before a destroy, and returns the objects to destroy. This
    /// finds errors in the configuration, and updates the dependencies of the planned objects.
    private Set<ObjectAddress> selectForDestruction() {
        walk();
        Map<ObjectAddress, Set<String>> dependencies = new HashMap<>();
        basis.state()
                .objects()
                .forEach((address, object) -> dependencies.put(
                        new ObjectAddress(
                                moves.getOrDefault(address.resource(), address.resource()), address.deposed()),
                        new HashSet<>(object.dependencies())));
        Set<ObjectAddress> existing = new HashSet<>(objects.keySet());
        for (ResourceChange change : planner.changes()) {
            ResourceAddress address = change.address().resource();
            Set<String> blocks = dependencies.get(change.address());
            if (change.action() == PlannedAction.FORGET) {
                existing.add(change.address());
            } else if (address.isData()) {
                dependencies.put(change.address(), Set.of());
            } else if (blocks != null && !change.after().isNull()) {
                if (change.action() == PlannedAction.NO_OP) {
                    blocks.clear();
                }
                blocks.addAll(graph.allDependenciesOf(address.block()));
            }
        }
        dependencies.keySet().retainAll(existing);
        return selection.withDependants(dependencies);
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
            for (ModuleScope scope : planner.evaluation().scopes(resource.prefix())) {
                mover.requireNotMoved(
                        scope.path().prefix() + resource.localName(),
                        scope.instances(resource).keySet());
            }
            planner.expectImports(ImportIds.of(
                    resource, instances.keySet(), planner.evaluation().root()));
            Set<String> dependencies = context.graph().resourcesBefore(node);
            instances.values().stream()
                    .filter(each -> options.destroys() || selection.covers(each.current()))
                    .forEach(each -> tasks.add(new GraphWalk.Task(
                            resource.provider().type(),
                            Problems.about(resource, each.address(), () -> planner.plan(each, dependencies)))));
        } else if (isEvaluated) {
            planner.evaluation().settle(node);
        }
        for (ObjectAddress address : stored(node)) {
            boolean isCovered = options.destroys()
                    ? doomed.contains(address) || selection.isTarget(address.resource())
                    : selection.covers(address);
            if (isCovered && (address.isDeposed() || !instances.containsKey(address.resource()))) {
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
        SortedMap<String, ObjectNode> stored = basis.state().outputs();
        SortedSet<String> names = new TreeSet<>(stored.keySet());
        Set<String> declared = context.configuration().root().outputs().keySet();
        names.addAll(declared);
        Set<String> destroyed =
                doomed.stream().map(each -> each.resource().block()).collect(Collectors.toSet());
        List<OutputChange> changes = new ArrayList<>();
        for (String name : names) {
            String node = "output." + name;
            Value before = stored.containsKey(name) ? StoredOutputs.decode(stored.get(name)) : Value.NULL;
            Value after = selection.isWhole() ? Value.NULL : before;
            if (!Collections.disjoint(context.graph().resourcesBefore(node), destroyed)) {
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
