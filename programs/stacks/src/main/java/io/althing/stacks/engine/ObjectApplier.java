package io.althing.stacks.engine;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import io.althing.stacks.config.ResourceConfig;
import io.althing.stacks.plan.Plan;
import io.althing.stacks.plan.PlannedAction;
import io.althing.stacks.plan.ResourceChange;
import io.althing.stacks.provider.Provider;
import io.althing.stacks.provider.Provider.Stored;
import io.althing.stacks.provider.ProviderException;
import io.althing.stacks.resource.ResourceDriver;
import io.althing.stacks.resource.ValuePaths;
import io.althing.stacks.scope.Evaluation;
import io.althing.stacks.state.JournalEntry.Kind;
import io.althing.stacks.state.ObjectAddress;
import io.althing.stacks.state.ProviderAddress;
import io.althing.stacks.state.ResourceAddress;
import io.althing.stacks.state.StateObject;
import io.althing.stacks.state.WorkingState;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/// Executes the individual steps of an apply. It writes a journal entry with the intent before each
/// provider call that changes something, and an entry with the outcome after it. Thread-safe.
final class ObjectApplier {
    private final StackContext context;
    private final Plan plan;
    private final WorkingState state;
    private final Evaluation evaluation;

    /// Evaluates expressions against the state before the apply. Deletions run before most other
    /// steps, so their providers are configured with these values.
    private final Evaluation before;

    private final Set<ResourceAddress> unknownCreations;
    private final Set<ObjectAddress> unchanged;
    private final Map<String, Map<ResourceAddress, ResourceInstance>> instances = new ConcurrentHashMap<>();
    private final Map<String, Set<String>> dependencies = new ConcurrentHashMap<>();
    private final Map<ObjectAddress, String> ids = new ConcurrentHashMap<>();

    ObjectApplier(StackContext context, Plan plan, WorkingState state) {
        this.context = context;
        this.plan = plan;
        this.state = state;
        this.evaluation = context.evaluationOf(state::get);
        if (!plan.options().targets().isEmpty()) {
            evaluation.showOnly(
                    () -> PlanSelection.instancesAfter(plan.refreshed().keySet(), plan.changes()));
        }
        this.before = context.evaluationOf(plan.refreshed()::get);
        this.unknownCreations = plan.options().assumesNotCreated() ? Set.of() : Set.copyOf(plan.unknownCreations());
        this.unchanged = plan.changes().stream()
                .filter(each -> each.action() == PlannedAction.NO_OP)
                .map(ResourceChange::address)
                .collect(Collectors.toSet());
    }

    Evaluation evaluation() {
        return evaluation;
    }

    /// Returns and forgets the `id` attribute of the object that a step has written. The result is
    /// empty if there is no id or if it is sensitive.
    String idOf(ObjectAddress address) {
        return Objects.requireNonNullElse(ids.remove(address), "");
    }

    ProviderAddress providerOf(ApplyGraph.Work work) {
        ObjectAddress address = work.change().address();
        ResourceConfig resource = context.resource(address.resource().block());
        return resource != null
                ? resource.provider()
                : requireNonNull(plan.refreshed().get(address)).provider();
    }

    /// Checks the conditions of a node that could not be checked during the plan because their
    /// values were unknown.
    void settle(String node) {
        ResourceConfig resource = context.resource(node);
        if (resource == null) {
            evaluation.settle(node);
        } else if (!resource.lifecycle().preconditions().isEmpty()
                || !resource.lifecycle().postconditions().isEmpty()) {
            instancesOf(resource).values().stream()
                    .filter(each -> unchanged.contains(each.current()))
                    .forEach(each -> {
                        each.requireBefore();
                        each.requireAfter(ResourceDriver.peek(
                                state.get(each.current()), context.providers().schema(resource)));
                    });
        }
    }

    private Map<ResourceAddress, ResourceInstance> instancesOf(ResourceConfig resource) {
        return instances.computeIfAbsent(resource.block(), _ -> ResourceInstance.allOf(resource, evaluation));
    }

    void apply(ApplyGraph.Work work) {
        ObjectAddress address = work.step().address();
        if (work.step().action().equals("delete")) {
            delete(address, context.providers().driver(providerOf(work), address.resource(), before));
            return;
        }
        ResourceConfig resource =
                requireNonNull(context.resource(address.resource().block()));
        ResourceInstance instance = instancesOf(resource).get(address.resource());
        if (instance == null) {
            throw changedSincePlan();
        }
        ResourceDriver driver = context.providers().driver(resource.provider(), address.resource(), evaluation);
        Value config = instance.decode(driver.schema());
        if (!config.isWhollyKnown()) {
            throw new ValueException("it refers to an instance that does not exist yet; add that one to the targets");
        }
        context.providers().validate(resource, config);
        Value value;
        if (resource.isData()) {
            value = driver.readData(config);
            state.put(address, driver.store(StateObject.empty(resource.provider()), new Stored(value)));
        } else if (work.change().action() == PlannedAction.UPDATE) {
            value = update(work, resource, driver, config);
        } else {
            value = create(work, resource, driver, config);
        }
        Value id = value.get("id");
        if (id.isPresent() && !id.isSensitive() && id.type().equals(Type.STRING)) {
            ids.put(address, id.asString());
        }
        instance.requireAfter(value);
    }

    private Value create(ApplyGraph.Work work, ResourceConfig resource, ResourceDriver driver, Value config) {
        ObjectAddress address = work.step().address();
        if (unknownCreations.contains(address.resource())) {
            throw new ValueException("it is left out, because an earlier apply may have created it");
        }
        ResourceDriver.Proposal proposal = propose(work, driver.absent(), resource, driver, config);
        state.intend(Kind.CREATING, address);
        Provider.Applied applied = driver.apply(driver.absent(), proposal);
        if (!applied.state().value().isPresent()) {
            state.record(Kind.NOT_CREATED, address, null);
        } else {
            StateObject object =
                    ordered(driver.store(StateObject.empty(resource.provider()), applied.state()), resource);
            ObjectAddress deposed = work.deposed();
            state.record(
                    deposed == null ? Kind.CREATED : Kind.REPLACED,
                    deposed == null ? address : deposed,
                    applied.errors().isEmpty() ? object : object.tainted());
        }
        return result(applied);
    }

    private Value update(ApplyGraph.Work work, ResourceConfig resource, ResourceDriver driver, Value config) {
        ObjectAddress address = work.step().address();
        StateObject object = requireNonNull(state.get(address));
        Stored prior = stored(object, driver);
        ResourceDriver.Proposal proposal = propose(work, prior, resource, driver, config);
        Provider.Applied applied =
                new Provider.Applied(new Stored(proposal.planned().value(), prior.privateData()), List.of(), false);
        if (!ValuePaths.isSame(prior.value(), proposal.planned().value())) {
            state.intend(Kind.UPDATING, address);
            applied = driver.apply(prior, proposal);
        }
        if (applied.state().value().isPresent()) {
            state.record(
                    Kind.STORED,
                    address,
                    driver.store(applied.errors().isEmpty() ? ordered(object, resource) : object, applied.state()));
        }
        return result(applied);
    }

    private void delete(ObjectAddress address, ResourceDriver driver) {
        StateObject object = requireNonNull(state.get(address));
        state.intend(Kind.DELETING, address);
        Provider.Applied applied = driver.delete(stored(object, driver));
        if (applied.errors().isEmpty()) {
            state.record(Kind.REMOVED, address, null);
        } else if (applied.state().value().isPresent()) {
            state.record(Kind.STORED, address, driver.store(object, applied.state()));
        }
        result(applied);
    }

    /// Plans the object's change again, now that all values are known. Throws if the result differs
    /// from the plan that the user has approved.
    private static ResourceDriver.Proposal propose(
            ApplyGraph.Work work, Stored prior, ResourceConfig resource, ResourceDriver driver, Value config) {
        ResourceDriver.Proposal proposal = driver.propose(prior, config, resource.lifecycle());
        if (!proposal.forcing().isEmpty()
                || !ValuePaths.fits(work.change().after(), proposal.planned().value(), true)) {
            throw changedSincePlan();
        }
        return proposal;
    }

    private static ValueException changedSincePlan() {
        return new ValueException("its change now differs from the plan, so it was not made; plan again");
    }

    private static Stored stored(StateObject object, ResourceDriver driver) {
        return new Stored(ResourceDriver.peek(object, driver.schema()), ByteString.copyFrom(object.privateData()));
    }

    private StateObject ordered(StateObject object, ResourceConfig resource) {
        return object.withOrder(
                dependencies.computeIfAbsent(resource.block(), context.graph()::resourcesBefore),
                plan.createdFirst().contains(resource.block()));
    }

    private static Value result(Provider.Applied applied) {
        if (!applied.errors().isEmpty()) {
            throw new ProviderException(String.join("; ", applied.errors()));
        }
        return applied.state().value();
    }
}
