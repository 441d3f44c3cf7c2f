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
import io.althing.node.Member;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import org.jspecify.annotations.Nullable;

/// The replicated registry, through one member.
record MemberCheckRegistry(Member member) implements CheckRegistry {
    RegistryView view() {
        return new RegistryView(member.store().keys(RegistryModule.NUMBER));
    }

    @Override
    public @Nullable Check check(CheckId id) {
        Registered<Check> check = view().check(id);
        return check == null ? null : check.value();
    }

    @Override
    public CheckResult alias(Check check) {
        String target = check.definition().target();
        int slash = target.indexOf('/');
        String node = slash <= 0 ? check.id().node() : target.substring(0, slash);
        String instance = target.substring(slash + 1);
        Health health = instance.isEmpty() ? nodeHealth(node) : instanceHealth(new InstanceId(node, instance));
        return new CheckResult(
                health == null ? Health.CRITICAL : health,
                "The health of " + node + "/" + instance + (health == null ? ", which does not exist" : ""));
    }

    private @Nullable Health instanceHealth(InstanceId id) {
        Registered<ServiceInstance> instance = view().instance(id);
        return instance == null ? null : instance.value().health();
    }

    private @Nullable Health nodeHealth(String node) {
        RegistryView view = view();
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

    /// Writes with all permissions, as no client asked for it.
    void write(RegistryOperation operation) {
        member.write(RegistryRequest.of(operation).command().onBehalfOf(Caller.of(User.ROOT)), _ -> {});
    }
}
