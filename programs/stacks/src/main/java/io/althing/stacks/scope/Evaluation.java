package io.althing.stacks.scope;

import io.althing.format.hcl.Diagnostics;
import io.althing.format.hcl.Location;
import io.althing.format.hcl.syntax.Body;
import io.althing.format.hcl.value.Value;
import io.althing.stacks.StackException;
import io.althing.stacks.config.ConfigGraph;
import io.althing.stacks.config.ModuleConfig;
import io.althing.stacks.config.ResourceConfig;
import io.althing.stacks.config.StackConfig;
import io.althing.stacks.provider.BlockSchema;
import io.althing.stacks.state.ModulePath;
import io.althing.stacks.state.ProviderAddress;
import io.althing.stacks.state.ResourceAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Evaluates the expressions of a configuration for one stage: validation, plan or apply. Each
/// value is computed on first use and then cached, so callers must request a node only after its
/// dependencies have finished. Thread-safe.
public final class Evaluation {
    /// The stage of a run for which values are computed.
    public enum Stage {
        /// Validation. The values of variables and resources are unknown, and each block has
        /// exactly one instance.
        CHECK,
        PLAN,
        /// The normal plan that precedes a destroy plan. It skips preconditions and postconditions.
        BEFORE_DESTROY,
        APPLY
    }

    final StackConfig configuration;
    final ConfigGraph graph;
    final Stage stage;
    final Map<String, Value> inputs;
    final BiFunction<ResourceConfig, ResourceAddress, Value> objects;
    volatile @Nullable Supplier<Set<ResourceAddress>> visible;
    private final Diagnostics found = new Diagnostics();
    private final ModuleScope root;
    private final Map<String, Runnable> nodes = new LinkedHashMap<>();
    private final Map<ProviderAddress, Value> providers = new ConcurrentHashMap<>();

    /// Creates an evaluation with an empty cache.
    ///
    /// @param inputs the values that the user gave for the root module's variables
    /// @param objects returns the value of a resource instance
    public Evaluation(
            StackConfig configuration,
            ConfigGraph graph,
            Stage stage,
            Map<String, Value> inputs,
            BiFunction<ResourceConfig, ResourceAddress, Value> objects) {
        this.configuration = configuration;
        this.graph = graph;
        this.stage = stage;
        this.inputs = inputs;
        this.objects = objects;
        this.root = new ModuleScope(this, configuration.root(), ModulePath.ROOT, null);
        for (ModuleConfig module : configuration.root().withDescendants()) {
            module.variables()
                    .values()
                    .forEach(each -> node(module, "var." + each.name(), scope -> scope.validate(each)));
            module.locals().keySet().forEach(name -> node(module, "local." + name, scope -> scope.local(name)));
            module.outputs().keySet().forEach(name -> node(module, "output." + name, scope -> scope.output(name)));
        }
    }

    private void node(ModuleConfig module, String name, Consumer<ModuleScope> work) {
        nodes.put(module.prefix() + name, () -> scopes(module.prefix()).forEach(work));
    }

    /// Lets references see these instances instead of the declared ones. With targets, a resource
    /// can lack declared instances and keep former ones. Call this before any evaluation.
    public void showOnly(Supplier<Set<ResourceAddress>> instances) {
        visible = instances;
    }

    public ModuleScope root() {
        return root;
    }

    /// Returns all instances of a module, which has several if it uses `count` or `for_each`.
    ///
    /// @param prefix the start of the addresses in that module, such as `module.a.module.b.`; empty
    ///     for the root module
    public List<ModuleScope> scopes(String prefix) {
        List<ModuleScope> scopes = List.of(root);
        String[] parts = prefix.split("\\.", -1);
        for (int i = 1; i < parts.length; i += 2) {
            String name = parts[i];
            scopes = scopes.stream()
                    .flatMap(scope -> scope.children(name).values().stream())
                    .toList();
        }
        return scopes;
    }

    /// Evaluates a variable, local or output with its conditions; does nothing for other nodes.
    public void settle(String node) {
        nodes.getOrDefault(node, () -> {}).run();
    }

    /// Returns the configuration of a provider.
    public Value provider(ProviderAddress address, BlockSchema schema) {
        return once(providers, address.normalized(), () -> {
            Body body = configuration.providers().get(address.normalized());
            if (body == null && !address.alias().isEmpty()) {
                throw new StackException("the state needs " + address + "; put its provider block back until its"
                        + " objects are destroyed");
            }
            Location nowhere = new Location("provider \"" + address.type() + "\" (no block)", 1, 1);
            return root.decode(body == null ? new Body(List.of(), List.of(), nowhere) : body, schema, Map.of());
        });
    }

    /// Returns the errors collected during [Stage#CHECK]. In the other stages, errors are thrown as
    /// [HclException] instead.
    public Diagnostics errors() {
        return found;
    }

    <T> T checked(Function<Diagnostics, T> work) {
        Diagnostics diagnostics = stage == Stage.CHECK ? found : new Diagnostics();
        T result = work.apply(diagnostics);
        if (stage != Stage.CHECK) {
            diagnostics.throwIfAny();
        }
        return result;
    }

    /// Returns the cached value for a key, and computes it if it is missing. Unlike with
    /// `computeIfAbsent`, the computation may use the map recursively. All threads get the same
    /// value, even for a random function such as `uuid()`.
    static <K, V> V once(Map<K, V> known, K key, Supplier<V> compute) {
        V value = known.get(key);
        if (value == null) {
            V computed = compute.get();
            value = Objects.requireNonNullElse(known.putIfAbsent(key, computed), computed);
        }
        return value;
    }
}
