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
import io.althing.platform.concurrent.Background;
import io.althing.platform.controller.ControllerContext;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.command.Authorizer;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Gives the controllers of one member access to the replicated registry.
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
    public String ownerOf(CheckId id) {
        return context.member().store().auth().ownerOfAccount(read(view -> view.accountOf(id)));
    }

    @Override
    public CheckResult alias(Check check) {
        return read(view -> alias(view, check));
    }

    private CheckResult alias(RegistryView view, Check check) {
        String target = check.definition().target();
        int slash = target.indexOf('/');
        String node = slash <= 0 ? check.id().node() : target.substring(0, slash);
        String instance = target.substring(slash + 1);
        String user = check.definition().options().getOrDefault(Check.USER_OPTION, User.ROOT);
        var authorizer = Authorizer.forReads(context.member().store().auth());
        Predicate<Bytes> mayRead = name -> authorizer.checkRead(Caller.of(user), KeyRange.single(name)) == null;
        Health health = instance.isEmpty()
                ? nodeHealth(view, node, mayRead)
                : instanceHealth(view, new InstanceId(node, instance), mayRead);
        return new CheckResult(
                health == null ? Health.CRITICAL : health,
                "The health of " + node + "/" + instance
                        + (health == null ? ", which does not exist or may not be read" : ""));
    }

    private static @Nullable Health instanceHealth(RegistryView view, InstanceId id, Predicate<Bytes> mayRead) {
        Registered<ServiceInstance> instance = view.instance(id);
        return instance == null
                        || !mayRead.test(RegistryView.serviceName(
                                instance.value().definition().service()))
                ? null
                : instance.value().health();
    }

    private static @Nullable Health nodeHealth(RegistryView view, String node, Predicate<Bytes> mayRead) {
        if (view.node(node) == null || !mayRead.test(RegistryView.nodeName(node))) {
            return null;
        }
        return view.checksOfNode(node).stream()
                .map(Registered::value)
                .map(Check::health)
                .reduce(Health.PASSING, (one, other) -> one.compareTo(other) > 0 ? one : other);
    }

    @Override
    public void report(CheckId id, Health health, String output) {
        Background.logFailure(write(new RegistryOperation.ReportHealth(id, health, output)));
    }

    CompletableFuture<?> write(RegistryOperation operation) {
        return context.write(RegistryModule.MACHINE, RegistryRequest.of(operation));
    }
}
