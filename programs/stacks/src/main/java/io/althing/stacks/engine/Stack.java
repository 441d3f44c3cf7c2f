package io.althing.stacks.engine;

import static java.util.Objects.requireNonNull;

import io.althing.client.Althing;
import io.althing.format.hcl.Diagnostics;
import io.althing.format.hcl.HclException;
import io.althing.format.hcl.syntax.Attribute;
import io.althing.format.hcl.syntax.Expr;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.stacks.StackException;
import io.althing.stacks.config.ConfigGraph;
import io.althing.stacks.config.ResourceConfig;
import io.althing.stacks.config.StackConfig;
import io.althing.stacks.plan.Plan;
import io.althing.stacks.plan.PlanOptions;
import io.althing.stacks.plan.SavedPlan;
import io.althing.stacks.plugin.AlthingProvider;
import io.althing.stacks.provider.PluginProvider;
import io.althing.stacks.provider.Provider;
import io.althing.stacks.provider.ProviderException;
import io.althing.stacks.provider.ProviderFinder;
import io.althing.stacks.resource.ProviderPool;
import io.althing.stacks.resource.RemoteStates;
import io.althing.stacks.resource.ResourceDriver;
import io.althing.stacks.scope.Evaluation;
import io.althing.stacks.scope.RootVariables;
import io.althing.stacks.state.ApplyListener;
import io.althing.stacks.state.JournalEntry;
import io.althing.stacks.state.JournaledState;
import io.althing.stacks.state.ObjectAddress;
import io.althing.stacks.state.ProviderAddress;
import io.althing.stacks.state.ResourceAddress;
import io.althing.stacks.state.StackBackend;
import io.althing.stacks.state.StateFile;
import io.althing.stacks.state.StateObject;
import io.althing.stacks.state.WorkingState;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// A folder of `.tf` files together with its state. This class is the entry point for planning and
/// applying.
///
/// It is not thread-safe, except that any thread may call [#stop]. The methods throw a
/// [StackException] that lists all problems found. Exceptions of the backend are passed on
/// unchanged.
public final class Stack implements AutoCloseable {
    /// A held lock on a stack. Closing it releases the lock.
    public interface Held extends AutoCloseable {
        @Override
        void close();
    }

    private final StackOptions options;
    private final StackContext context;
    private final StackBackend backend;
    private StackBackend.@Nullable Writer writer;

    private Stack(StackOptions options, StackContext context, StackBackend backend) {
        this.options = options;
        this.context = context;
        this.backend = backend;
    }

    /// Loads and validates the configuration, and starts the processes of its providers.
    ///
    /// @param client the client that the built-in provider uses if its `provider` block has no
    ///     settings
    public static Stack openWith(StackOptions options, StackBackend backend, @Nullable Althing client) {
        ProviderFinder finder = new ProviderFinder(options.pluginDirs(), options.folder());
        var timeouts = new PluginProvider.Timeouts(
                PluginProvider.Timeouts.DEFAULT.start(), options.providerTimeout(), options.providerTimeout());
        Set<String> warned = ConcurrentHashMap.newKeySet();
        return open(
                options,
                backend,
                (source, versions) -> source.equals(AlthingProvider.SOURCE)
                        ? new AlthingProvider(client)
                        : PluginProvider.start(
                                finder.find(source, versions).program().toAbsolutePath(),
                                options.folder(),
                                timeouts,
                                warning -> {
                                    if (warned.add(warning)) {
                                        options.warnings().accept(warning);
                                    }
                                }));
    }

    /// Opens a stack with a custom factory for providers.
    ///
    /// @param providers creates a provider from its source and its version constraint, which is
    ///     empty if there is none
    public static Stack open(
            StackOptions options, StackBackend backend, BiFunction<String, String, Provider> providers) {
        Diagnostics errors = new Diagnostics();
        StackConfig configuration = StackConfig.load(options.folder(), errors);
        ConfigGraph graph = new ConfigGraph(configuration, errors);
        Map<String, Value> inputs = RootVariables.read(
                configuration, options.environment(), options.variableFiles(), options.variables(), errors);
        ProviderPool pool = new ProviderPool(
                source -> providers.apply(
                        source,
                        configuration
                                .versions()
                                .getOrDefault(
                                        new ProviderAddress(source, "")
                                                .normalized()
                                                .source(),
                                        "")),
                remoteStates(configuration, backend));
        StackContext context = new StackContext(
                configuration, graph, inputs, pool, options.parallelism(), new AtomicBoolean(), options.warnings());
        try {
            new StackValidation(context, errors).run();
        } catch (RuntimeException e) {
            pool.close();
            throw e;
        }
        return new Stack(options, context, backend);
    }

    private static RemoteStates remoteStates(StackConfig configuration, StackBackend backend) {
        String address =
                configuration.backendAddress().map(Attribute::expression).orElse(null) instanceof Expr.Literal literal
                                && literal.value().isPresent()
                                && literal.value().type().equals(Type.STRING)
                        ? literal.value().asString()
                        : "";
        return new RemoteStates(
                name -> backend.readOther(name).map(state -> {
                    Map<String, Value> outputs = new HashMap<>();
                    StateFile.parse(state)
                            .outputs()
                            .forEach((key, output) -> outputs.put(key, StoredOutputs.decode(output)));
                    return outputs;
                }),
                address);
    }

    public StackConfig configuration() {
        return context.configuration();
    }

    /// Acquires the stack's lock, so that the state cannot change between a plan and its apply. If
    /// this stack already holds the lock, the returned handle does nothing.
    ///
    /// @param operation the reason for the lock, which other clients can see
    public Held lock(String operation) {
        if (writer != null) {
            return () -> {};
        }
        StackBackend.Writer taken = backend.lock(operation);
        writer = taken;
        return () -> {
            writer = null;
            taken.close();
        };
    }

    /// Refreshes the objects and creates a plan. This method writes nothing and needs no lock.
    public Plan plan(PlanOptions what) {
        JournaledState basis = JournaledState.of(backend.read());
        Path local = options.folder().resolve("terraform.tfstate");
        if (basis.state().serial() == 0 && !basis.hasJournal() && local.toFile().length() > 0) {
            throw new StackException("the stack has no state in the cluster, but " + local + " has one; upload it with"
                    + " `ctl state push`, or remove it");
        }
        Plan plan = new Planner(context, what, basis, Evaluation.Stage.PLAN).plan();
        // Refuse a plan whose steps have no order now, and not after its approval.
        var _ = new ApplyGraph(context, plan);
        return plan;
    }

    /// Converts a plan to the form that is saved in a file. Sensitive variables are omitted.
    public SavedPlan save(Plan plan) {
        Map<String, String> variables = new HashMap<>(options.variables());
        variables
                .keySet()
                .removeIf(name -> requireNonNull(
                                configuration().root().variables().get(name))
                        .isSensitive());
        return new SavedPlan(
                plan.options(),
                plan.basis().fingerprint(),
                plan.configuration(),
                plan.digest(),
                variables,
                options.variableFiles().stream()
                        .map(file -> file.toAbsolutePath().toString())
                        .toList(),
                plan.text());
    }

    /// Plans again with the options of a saved plan, and returns the new plan.
    ///
    /// @throws StackException if the files, the state or the planned changes differ from the saved
    ///     plan
    public Plan restore(SavedPlan saved) {
        if (!saved.configuration().equals(configuration().fingerprint())) {
            throw stale("the .tf files have changed");
        }
        Plan plan = plan(saved.options());
        if (!saved.state().equals(plan.basis().fingerprint())) {
            throw stale("the state has changed");
        }
        if (!saved.digest().equals(plan.digest())) {
            throw stale("variables, data sources or the objects themselves have changed");
        }
        return plan;
    }

    /// Applies a plan of this stack while holding the lock.
    ///
    /// @throws StackException if the files or the state have changed since the plan was created
    public ApplyResult apply(Plan plan, ApplyListener listener) {
        try (Held _ = lock(plan.options().destroys() ? "destroy" : "apply")) {
            if (!plan.configuration().equals(configuration().fingerprint())) {
                throw stale("the .tf files have changed");
            }
            if (!JournaledState.of(backend.read())
                    .fingerprint()
                    .equals(plan.basis().fingerprint())) {
                throw stale("the state has changed");
            }
            return new PlanApplier(context, plan, requireNonNull(writer), listener).apply();
        }
    }

    private static StackException stale(String cause) {
        return new StackException("the plan is stale: " + cause + " since it was made; plan again");
    }

    /// Imports an existing object into the state. If an earlier creation at this address has an
    /// unknown outcome, the import resolves it.
    ///
    /// @param id the object's id, in the form that the provider documents for imports
    public void importObject(String target, String id) {
        ResourceAddress address = ResourceAddress.parse(target);
        ResourceConfig resource = context.resource(address.block());
        if (resource == null || resource.isData()) {
            throw new StackException(address.block() + " is no resource in the configuration; write its block first");
        }
        try (Held _ = lock("import")) {
            JournaledState basis = JournaledState.of(backend.read());
            ObjectAddress current = ObjectAddress.current(address);
            Evaluation evaluation = context.evaluationOf(basis.state().objects()::get);
            if (basis.state().objects().containsKey(current)) {
                throw Problems.at(resource, address, "it is in the state already");
            }
            if (!ResourceInstance.allOf(resource, evaluation).containsKey(address)) {
                throw Problems.at(resource, address, "its count or for_each has no such instance");
            }
            ResourceDriver driver = context.providers().driver(resource.provider(), address, evaluation);
            Provider.Stored object = driver.importObject(id);
            WorkingState state = new WorkingState(basis, requireNonNull(writer));
            state.record(
                    JournalEntry.Kind.CREATED, current, driver.store(StateObject.empty(resource.provider()), object));
            state.save(basis.state().outputs());
        } catch (ProviderException | HclException e) {
            throw Problems.at(resource, address, String.valueOf(e.getMessage()));
        }
    }

    /// Replays the journal of an interrupted apply and saves the result as the state.
    ///
    /// @return the addresses whose creation has an unknown outcome; the journal is kept as long as
    ///     there are any
    public static List<ResourceAddress> recover(StackBackend backend, boolean assumesNotCreated) {
        try (StackBackend.Writer held = backend.lock("recover")) {
            JournaledState basis = JournaledState.of(backend.read());
            WorkingState state = new WorkingState(basis, held);
            if (assumesNotCreated) {
                state.assumeNotCreated();
            }
            state.save(basis.state().outputs());
            return state.unknownCreations();
        }
    }

    /// Stops a running plan or apply. No new steps start, and the providers are asked to end
    /// the running steps early. The outcomes of those steps are still recorded.
    public void stop() {
        context.stopped().set(true);
        context.providers().stop();
    }

    /// Stops the processes of the providers.
    @Override
    public void close() {
        context.providers().close();
    }
}
