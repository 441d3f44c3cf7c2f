package io.althing.stacks.resource;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.format.hcl.value.Value;
import io.althing.format.json.JsonTrees;
import io.althing.stacks.config.ResourceConfig;
import io.althing.stacks.provider.BlockSchema;
import io.althing.stacks.provider.Provider;
import io.althing.stacks.provider.ProviderException;
import io.althing.stacks.provider.ProviderSchema;
import io.althing.stacks.scope.Evaluation;
import io.althing.stacks.state.ProviderAddress;
import io.althing.stacks.state.ResourceAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/// Starts and caches the providers of a stack. A provider is started when it is first needed. Each
/// additional configuration gets its own instance, because an instance can be configured only once.
public final class ProviderPool implements AutoCloseable {
    private record Configured(ProviderAddress address, Value config) {}

    private record Validated(String source, boolean isData, String type, Value config) {}

    private final Function<String, Provider> starter;
    private final RemoteStates states;
    private final Set<Validated> validated = ConcurrentHashMap.newKeySet();
    // The monitor guards all fields below.
    @GuardedBy("this")
    private final Map<String, Provider> first = new HashMap<>();

    @GuardedBy("this")
    private final Map<Configured, Provider> configured = new HashMap<>();

    @GuardedBy("this")
    private final Map<Configured, String> refused = new HashMap<>();

    @GuardedBy("this")
    private final Set<String> used = new HashSet<>();

    private final List<Provider> started = new CopyOnWriteArrayList<>();

    /// Creates an empty pool.
    ///
    /// @param starter starts the provider for a given source address
    public ProviderPool(Function<String, Provider> starter, RemoteStates states) {
        this.states = states;
        this.starter = starter;
    }

    private synchronized Provider any(ProviderAddress address) {
        return first.computeIfAbsent(address.normalized().source(), _ -> start(address));
    }

    @GuardedBy("this")
    private Provider start(ProviderAddress address) {
        Provider provider = address.source().equals(ProviderAddress.BUILT_IN)
                ? new TerraformData(states)
                : starter.apply(address.source());
        started.add(provider);
        return provider;
    }

    public ProviderSchema schema(ProviderAddress address) {
        return any(address).schema();
    }

    public BlockSchema schema(ResourceConfig resource) {
        return schema(resource.provider(), resource.isData(), resource.type());
    }

    private BlockSchema schema(ProviderAddress address, boolean isData, String type) {
        return isData ? schema(address).dataSource(type) : schema(address).resource(type);
    }

    /// Asks the provider to validate a resource's configuration, unless it has already accepted an
    /// equal configuration.
    public void validate(ResourceConfig resource, Value config) {
        Validated key = new Validated(resource.provider().source(), resource.isData(), resource.type(), config);
        if (!validated.contains(key)) {
            Provider provider = any(resource.provider());
            new ResourceDriver(provider, Value.NULL, resource.type(), schema(resource))
                    .call(
                            () -> {
                                if (resource.isData()) {
                                    provider.validateDataSource(resource.type(), config);
                                } else {
                                    provider.validateResource(resource.type(), config);
                                }
                                return validated.add(key);
                            },
                            config);
        }
    }

    /// Returns a driver for the resource's type, and configures the provider if necessary.
    ///
    /// @param evaluation evaluates the provider's configuration
    public ResourceDriver driver(ProviderAddress address, ResourceAddress resource, Evaluation evaluation) {
        BlockSchema own = schema(address).provider();
        Value config = SensitiveMarks.mark(evaluation.provider(address, own), JsonTrees.array(), own);
        return new ResourceDriver(
                configure(new Configured(address.normalized(), config), address),
                config,
                resource.type(),
                schema(address, resource.isData(), resource.type()));
    }

    private synchronized Provider configure(Configured key, ProviderAddress address) {
        if (!configured.containsKey(key) && !refused.containsKey(key)) {
            Provider provider = used.add(key.address().source()) ? any(address) : start(address);
            try {
                provider.configure(key.config());
                configured.put(key, provider);
            } catch (ProviderException e) {
                refused.put(key, SensitiveMarks.scrub(address + ": " + e.getMessage(), List.of(key.config())));
            }
        }
        Provider provider = configured.get(key);
        if (provider == null) {
            throw new ProviderException(requireNonNull(refused.get(key)));
        }
        return provider;
    }

    /// Asks all providers to stop, and does not wait, so that a frozen provider delays no other.
    /// It takes no lock, because a call that hangs may hold the lock.
    public void stop() {
        started.forEach(each -> Thread.startVirtualThread(each::stop));
    }

    @Override
    public synchronized void close() {
        started.forEach(Provider::close);
    }
}
