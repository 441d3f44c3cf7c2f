package io.althing.stacks.engine;

import io.althing.format.hcl.value.Value;
import io.althing.stacks.StackException;
import io.althing.stacks.config.Removal;
import io.althing.stacks.config.ResourceConfig;
import io.althing.stacks.graph.DependencyGraph;
import io.althing.stacks.plan.PlanOptions;
import io.althing.stacks.plan.PlannedAction;
import io.althing.stacks.plan.ResourceChange;
import io.althing.stacks.provider.Provider.Stored;
import io.althing.stacks.resource.ResourceDriver;
import io.althing.stacks.resource.ValuePaths;
import io.althing.stacks.scope.Evaluation;
import io.althing.stacks.state.InstanceKey;
import io.althing.stacks.state.ModulePath;
import io.althing.stacks.state.ObjectAddress;
import io.althing.stacks.state.ProviderAddress;
import io.althing.stacks.state.ResourceAddress;
import io.althing.stacks.state.StateObject;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/// Refreshes individual objects and plans the change of each. Thread-safe.
final class ObjectPlanner {
    private final StackContext context;
    private final PlanOptions options;
    private final Map<ObjectAddress, StateObject> objects;
    private final Set<String> createdFirst;
    private final Set<ResourceAddress> replacements;
    private final Evaluation evaluation;
    private final Map<ObjectAddress, ResourceChange> changes = new ConcurrentHashMap<>();
    private final Map<ObjectAddress, ResourceChange> drift = new ConcurrentHashMap<>();
    private final Map<ResourceAddress, String> importIds = new ConcurrentHashMap<>();
    private final Map<ResourceAddress, String> imports = new ConcurrentHashMap<>();
    private final List<Removal> removals;
    private final DependencyGraph<String> graph;

    /// The changes of current objects, by the address of their resource without its key.
    private final Map<ResourceAddress, Map<InstanceKey, ResourceChange>> byResource = new ConcurrentHashMap<>();

    /// For each block, the module instances in which it has pending changes.
    private final Map<String, Set<ModulePath>> changing = new ConcurrentHashMap<>();

    /// Creates the planner for one plan.
    ///
    /// @param objects the objects of the state; the planner updates this map as it refreshes them
    ObjectPlanner(
            StackContext context,
            PlanOptions options,
            Map<ObjectAddress, StateObject> objects,
            Set<String> createdFirst,
            DependencyGraph<String> graph,
            Evaluation.Stage stage) {
        this.graph = graph;
        this.context = context;
        this.options = options;
        this.objects = objects;
        this.createdFirst = createdFirst;
        this.removals = context.configuration().removals();
        this.replacements =
                options.replacements().stream().map(ResourceAddress::parse).collect(Collectors.toSet());
        this.evaluation = context.evaluation(stage, this::plannedValue);
        if (!options.targets().isEmpty() && !options.destroys()) {
            evaluation.showOnly(() -> PlanSelection.instancesAfter(objects.keySet(), changes.values()));
        }
    }

    private Value plannedValue(ResourceConfig resource, ResourceAddress address) {
        ResourceChange change = changes.get(ObjectAddress.current(address));
        return change != null && !options.destroys()
                ? change.after()
                : ResourceDriver.peek(
                        objects.get(ObjectAddress.current(address)),
                        context.providers().schema(resource));
    }

    /// Evaluates the `check` blocks with the planned values. Call it after all objects are planned.
    void runChecks() {
        new CheckBlocks(context, Evaluation.Stage.PLAN, this::plannedValue).run(this::waits);
    }

    /// Returns whether a data source depends on a pending change.
    private boolean waits(ResourceInstance data) {
        return context.graph().awaitedBy(data.resource(), graph).stream()
                .flatMap(block -> changing.getOrDefault(block, Set.of()).stream())
                .anyMatch(module -> !module.isSiblingOf(data.address().module()));
    }

    Evaluation evaluation() {
        return evaluation;
    }

    List<ResourceChange> changes() {
        return List.copyOf(new TreeMap<>(changes).values());
    }

    List<ResourceChange> drift() {
        return List.copyOf(new TreeMap<>(drift).values());
    }

    /// Registers the ids of `import` blocks. Call it before their instances are planned.
    void expectImports(Map<ResourceAddress, String> ids) {
        importIds.putAll(ids);
    }

    /// Returns the ids of the objects that this plan imports.
    SortedMap<ResourceAddress, String> imports() {
        return new TreeMap<>(imports);
    }

    void requireReplacements() {
        for (ResourceAddress address : replacements) {
            if (address.isData() || !changes.containsKey(ObjectAddress.current(address))) {
                throw new StackException("--replace " + address + " is no instance of a resource in this plan");
            }
        }
    }

    /// Plans the change of one instance of a resource or data source.
    ///
    /// @param dependencies the blocks that the instance depends on
    void plan(ResourceInstance instance, Set<String> dependencies) {
        ResourceConfig resource = instance.resource();
        ResourceDriver driver = context.providers().driver(resource.provider(), instance.address(), evaluation);
        Value config = instance.decode(driver.schema());
        context.providers().validate(resource, config);
        ResourceChange change = resource.isData() ? read(instance, driver, config) : change(instance, driver, config);
        if (change.action() == PlannedAction.NO_OP && !resource.isData()) {
            objects.computeIfPresent(
                    instance.current(),
                    (_, object) -> object.withOrder(dependencies, createdFirst.contains(resource.block())));
        }
        instance.requireAfter(change.after());
        if (!options.destroys()) {
            add(change);
        }
    }

    private ResourceChange read(ResourceInstance instance, ResourceDriver driver, Value config) {
        Value none = driver.absent().value();
        if ((!options.destroys() && waits(instance)) || !config.isWhollyKnown()) {
            objects.remove(instance.current());
            return ResourceChange.of(
                    instance.current(),
                    PlannedAction.READ,
                    none,
                    driver.unreadData(config),
                    config.isWhollyKnown()
                            ? "depends on a resource with changes pending"
                            : "config refers to values not yet known");
        }
        Value value = driver.readData(config);
        objects.put(
                instance.current(),
                driver.store(StateObject.empty(instance.resource().provider()), new Stored(value)));
        return ResourceChange.of(instance.current(), PlannedAction.NO_OP, value, value, "");
    }

    private ResourceChange change(ResourceInstance instance, ResourceDriver driver, Value config) {
        ObjectAddress address = instance.current();
        ResourceConfig.Lifecycle lifecycle = instance.resource().lifecycle();
        String id = objects.containsKey(address) ? null : importIds.get(instance.address());
        Stored prior =
                id == null ? refresh(address, instance.resource().provider(), driver) : adopt(instance, id, driver);
        Value before = prior.value();
        ResourceDriver.Proposal proposal = driver.propose(prior, config, lifecycle);
        Value after = proposal.planned().value();
        String reason = reasonToReplace(instance);
        if (before.isNull()) {
            return ResourceChange.of(address, PlannedAction.CREATE, before, after, "");
        }

        if (!reason.isEmpty() || !proposal.forcing().isEmpty()) {
            PlannedAction action = createdFirst.contains(instance.resource().block())
                    ? PlannedAction.REPLACE_CREATING_FIRST
                    : PlannedAction.REPLACE;
            Value replacement = driver.replacement(after, config, lifecycle);
            return new ResourceChange(address, action, before, replacement, proposal.forcing(), reason);
        }
        if (!ValuePaths.isSame(before, after)) {
            return ResourceChange.of(address, PlannedAction.UPDATE, before, after, "");
        }
        return ResourceDriver.hasSameMarks(before, after)
                ? ResourceChange.of(address, PlannedAction.NO_OP, before, before, "")
                : ResourceChange.of(
                        address, PlannedAction.UPDATE, before, after, "only what is marked as sensitive changes");
    }

    private Stored adopt(ResourceInstance instance, String id, ResourceDriver driver) {
        Stored object = driver.importObject(id);
        objects.put(
                instance.current(),
                driver.store(StateObject.empty(instance.resource().provider()), object));
        imports.put(instance.address(), id);
        return object;
    }

    /// Returns whether `removed` blocks keep an object. If they contradict each other, the object
    /// is kept, because that can be corrected later.
    private boolean isForgotten(ObjectAddress address) {
        return removals.stream()
                .anyMatch(each ->
                        !each.destroys() && each.covers(address.resource().block()));
    }

    private String reasonToReplace(ResourceInstance instance) {
        boolean isTriggered = instance.resource().lifecycle().replaceTriggers().stream()
                .map(each -> ReplaceTrigger.of(each, instance).orElseThrow())
                .anyMatch(each -> each.fires(
                        changesOf(each.resource().address(instance.scope().path(), InstanceKey.NONE))));
        if (objects.get(instance.current()) instanceof StateObject object && object.isTainted()) {
            return "because it is tainted";
        }
        if (replacements.contains(instance.address())) {
            return "as requested";
        }
        return isTriggered ? "due to changes in replace_triggered_by" : "";
    }

    void planRemoval(ObjectAddress address, ProviderAddress provider) {
        if (address.resource().isData()) {
            objects.remove(address);
            return;
        }

        ResourceDriver driver = context.providers().driver(provider, address.resource(), evaluation);
        Value before = refresh(address, provider, driver).value();
        if (!before.isNull() && isForgotten(address)) {
            objects.remove(address);
            add(ResourceChange.of(address, PlannedAction.FORGET, Value.NULL, Value.NULL, ""));
        } else if (!before.isNull()) {
            String reason = options.destroys()
                    ? ""
                    : address.isDeposed()
                            ? "left over from a replacement"
                            : "because " + address + " is not in the configuration";
            add(ResourceChange.of(
                    address, PlannedAction.DELETE, before, driver.absent().value(), reason));
        }
    }

    private Stored refresh(ObjectAddress address, ProviderAddress provider, ResourceDriver driver) {
        StateObject object = objects.get(address);
        if (object == null) {
            return driver.absent();
        }
        Stored stored = driver.load(object);
        Stored now = driver.read(stored);
        if (now.value().isNull()) {
            objects.remove(address);
            drift.put(address, ResourceChange.of(address, PlannedAction.DELETE, stored.value(), now.value(), ""));
            return driver.absent();
        }
        boolean isSameProvider =
                object.provider().normalized().equals(provider.normalized()) && provider.equals(provider.normalized());
        objects.put(address, driver.store(isSameProvider ? object : object.withProvider(provider), now));
        if (!ValuePaths.fits(stored.value(), now.value(), true)) {
            drift.put(address, ResourceChange.of(address, PlannedAction.UPDATE, stored.value(), now.value(), ""));
        }
        return now;
    }

    private void add(ResourceChange change) {
        ResourceAddress address = change.address().resource();
        ResourceConfig resource = context.resource(address.block());
        if (change.action().deletes()
                && !change.address().isDeposed()
                && resource != null
                && resource.lifecycle().preventsDestroy()) {
            throw Problems.at(resource, address, "the plan would destroy it, but it has prevent_destroy");
        }
        changes.put(change.address(), change);
        if (!address.isData() && !change.address().isDeposed()) {
            changesOf(address).put(address.key(), change);
            if (change.action() != PlannedAction.NO_OP) {
                changing.computeIfAbsent(address.block(), _ -> ConcurrentHashMap.newKeySet())
                        .add(address.module());
            }
        }
    }

    private Map<InstanceKey, ResourceChange> changesOf(ResourceAddress resource) {
        return byResource.computeIfAbsent(resource.withKey(InstanceKey.NONE), _ -> new ConcurrentHashMap<>());
    }
}
