package io.althing.feature.registry.service.healthcheck;

import io.althing.feature.registry.service.healthcheck.probe.CheckResult;
import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.platform.controller.ControllerContext;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The replicated registry, through one member.
record MemberCheckRegistry(ControllerContext context) implements CheckRegistry {
    <T> T read(Function<RegistryView, T> read) {
        return context.read(RegistryModule.MACHINE, keys -> read.apply(new RegistryView(keys)));
    }

    @Override
    public @Nullable Check check(CheckId id) {
        return read(view -> Optional.ofNullable(view.check(id)))
                .map(Registered::value)
                .orElse(null);
    }

    @Override
    public CheckResult alias(Check check) {
        return read(view -> alias(view, check));
    }

    private static CheckResult alias(RegistryView view, Check check) {
        String target = check.definition().target();
        int slash = target.indexOf('/');
        String node = slash <= 0 ? check.id().node() : target.substring(0, slash);
        String instance = target.substring(slash + 1);
        Health health =
                instance.isEmpty() ? nodeHealth(view, node) : instanceHealth(view, new InstanceId(node, instance));
        return new CheckResult(
                health == null ? Health.CRITICAL : health,
                "The health of " + node + "/" + instance + (health == null ? ", which does not exist" : ""));
    }

    private static @Nullable Health instanceHealth(RegistryView view, InstanceId id) {
        Registered<ServiceInstance> instance = view.instance(id);
        return instance == null ? null : instance.value().health();
    }

    private static @Nullable Health nodeHealth(RegistryView view, String node) {
        if (view.node(node) == null) {
            return null;
        }
        return view.checks(node).stream()
                .map(Registered::value)
                .filter(check -> check.instance().isEmpty())
                .map(Check::health)
                .reduce(Health.PASSING, (one, other) -> one.compareTo(other) > 0 ? one : other);
    }

    @Override
    public void report(CheckId id, Health health, String output) {
        write(new RegistryOperation.ReportHealth(id, health, output));
    }

    CompletableFuture<?> write(RegistryOperation operation) {
        return context.write(RegistryModule.MACHINE, RegistryRequest.of(operation));
    }
}
