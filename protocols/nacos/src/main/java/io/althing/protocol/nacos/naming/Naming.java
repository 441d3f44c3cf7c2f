package io.althing.protocol.nacos.naming;

import com.alibaba.nacos.api.naming.pojo.Instance;
import com.alibaba.nacos.api.naming.pojo.ServiceInfo;
import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.ProtocolContext;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.store.auth.Caller;
import io.althing.store.data.Limit;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// The registry for clients without a lasting connection. An ephemeral instance has a lease of its own,
/// which its heartbeats renew at any member without a write. No method blocks.
public final class Naming {
    @Limit(
            of = "time that an instance outlives its last heartbeat",
            unit = Limit.Unit.SECONDS,
            beyond = "it is removed")
    private static final long TTL_SECONDS_MAX = 3_600;

    private final Member member;
    private final StateAccess<RegistryRequest> registry;
    private final ServiceReader reader;
    private final RegistryWrites writes;

    /// A service in lists. The names are those of Nacos' API.
    public record Summary(String name, String groupName, long clusterCount, int ipCount, long healthyInstanceCount) {}

    public Naming(ProtocolContext context, InstantSource clock) {
        this.member = context.member();
        this.registry = context.access(RegistryModule.MACHINE);
        this.reader = new ServiceReader(context, clock);
        this.writes = new RegistryWrites(context);
    }

    /// Returns the instances of a service that are enabled.
    ///
    /// @param clusters names separated by commas; empty for all
    public CompletableFuture<ServiceInfo> instances(
            Caller caller, ServiceId service, String clusters, boolean isHealthyOnly) {
        return reader.instances(caller, service, clusters, isHealthyOnly);
    }

    public CompletableFuture<List<Instance>> allInstances(Caller caller, ServiceId service) {
        return reader.latest(caller, ServiceReader.permission(service), view -> all(view, service));
    }

    private static List<Instance> all(RegistryView view, ServiceId service) {
        return view.instances(service.registryName()).stream()
                .map(each -> Instances.found(service, each.value()))
                .toList();
    }

    /// Fails with `NOT_FOUND` if there is no instance with this address and cluster.
    public CompletableFuture<Instance> instance(Caller caller, ServiceId service, Instance address) {
        return reader.latest(
                caller,
                ServiceReader.permission(service),
                view -> Instances.found(
                        service, existing(view, service, address).value()));
    }

    /// Returns the services of a namespace that the caller may read.
    public CompletableFuture<List<ServiceId>> services(Caller caller, String namespace) {
        return reader.services(caller)
                .thenApply(all -> all.stream()
                        .filter(service -> service.namespace().equals(ServiceId.namespace(namespace)))
                        .toList());
    }

    public CompletableFuture<List<String>> namespaces(Caller caller) {
        return reader.services(caller)
                .thenApply(
                        all -> all.stream().map(ServiceId::namespace).distinct().toList());
    }

    /// @param services as [#services] has returned them
    public CompletableFuture<List<Summary>> summaries(Caller caller, List<ServiceId> services) {
        return reader.latest(
                caller,
                ReadPermission.ANY_USER,
                view -> services.stream()
                        .map(service -> summary(service, all(view, service)))
                        .toList());
    }

    private static Summary summary(ServiceId service, List<Instance> all) {
        return new Summary(
                service.name(),
                service.group(),
                all.stream().map(Instance::getClusterName).distinct().count(),
                all.size(),
                all.stream().filter(Instance::isHealthy).count());
    }

    public CompletableFuture<Void> register(Caller caller, ServiceId service, Instance instance) {
        var registered = Instances.registered(service, instance);
        // The member grants the lease itself, so it must not do that for a client that is refused then.
        registry.require(caller, toWrite(service));
        long ttlSeconds = Math.clamp(Math.ceilDiv(instance.getInstanceHeartBeatTimeOut(), 1000L), 1, TTL_SECONDS_MAX);
        var lease = instance.isEphemeral() ? writes.grant(caller, ttlSeconds) : CompletableFuture.completedFuture(0L);
        return lease.thenCompose(id -> writes.write(
                caller,
                Instances.node(service),
                List.of(new RegistryOperation.PutInstance(
                        registered, Instances.state(instance), id, RegistryOperation.ANY))));
    }

    /// Takes a heartbeat.
    ///
    /// @return whether the instance is still registered
    public CompletableFuture<Boolean> renew(Caller caller, ServiceId service, Instance address) {
        InstanceId id = Instances.id(service, address);
        return registry.read(caller, toWrite(service), keys -> Optional.ofNullable(new RegistryView(keys).instance(id)))
                .thenCompose(found -> found.map(Registered::value)
                        .filter(each -> each.definition().service().equals(service.registryName()))
                        .map(this::renew)
                        .orElseGet(() -> CompletableFuture.completedFuture(false)));
    }

    private CompletableFuture<Boolean> renew(ServiceInstance instance) {
        if (instance.lease() == 0) {
            // One that is overdue has lost its lease, and needs a new one.
            return CompletableFuture.completedFuture(!instance.isOverdue());
        }
        var result = new CompletableFuture<Boolean>();
        member.keepAlive(instance.lease(), outcome -> {
            switch (outcome) {
                case Outcome.Answered<Long>(Long ttlSeconds) -> result.complete(ttlSeconds > 0);
                case Outcome.Unavailable<Long> unavailable ->
                    result.completeExceptionally(RequestErrors.of(unavailable));
            }
        });
        return result;
    }

    /// Does nothing if there is no such instance.
    public CompletableFuture<Void> deregister(Caller caller, ServiceId service, Instance address) {
        return change(
                caller,
                service,
                view -> find(view, service, address).stream()
                        .<RegistryOperation>map(each -> new RegistryOperation.DeleteInstance(
                                each.value().definition().id(), RegistryOperation.ANY))
                        .toList());
    }

    /// Changes an instance, whichever client has registered it. It keeps its lease.
    public CompletableFuture<Void> update(Caller caller, ServiceId service, Instance address, InstanceUpdate update) {
        return change(caller, service, view -> operations(existing(view, service, address), update));
    }

    private static List<RegistryOperation> operations(Registered<ServiceInstance> found, InstanceUpdate update) {
        ServiceInstance before = found.value();
        InstanceId id = before.definition().id();
        List<RegistryOperation> operations = new ArrayList<>();
        boolean isHealthy = Objects.requireNonNullElse(update.isHealthy(), Instances.isReportedHealthy(before));
        var after = Instances.updated(before.definition(), update, isHealthy);
        if (!after.equals(before.definition())) {
            if (before.isOverdue()) {
                throw new RequestException(
                        ErrorKind.FAILED_PRECONDITION, "the instance has missed its heartbeats: register it again");
            }
            operations.add(
                    new RegistryOperation.PutInstance(after, before.state(), before.lease(), found.changeRevision()));
        }
        InstanceState enabled = isHealthy ? InstanceState.UP : InstanceState.STARTING;
        Boolean isEnabled = update.isEnabled();
        if (isEnabled != null) {
            // As an operator, so that the instance stays offline when its client registers it again.
            operations.add(new RegistryOperation.OverrideState(id, isEnabled ? enabled : InstanceState.DOWN));
        } else if (update.isHealthy() != null
                && (before.state() == InstanceState.UP || before.state() == InstanceState.STARTING)) {
            operations.add(new RegistryOperation.SetState(id, enabled));
        }
        return operations;
    }

    private CompletableFuture<Void> change(
            Caller caller, ServiceId service, Function<RegistryView, List<RegistryOperation>> operations) {
        return registry.read(caller, toWrite(service), operations.compose(RegistryView::new))
                .thenCompose(each -> writes.write(caller, Instances.node(service), each));
    }

    private static ReadPermission toWrite(ServiceId service) {
        return ReadPermission.toWrite(RegistryView.serviceName(service.registryName()));
    }

    private static Registered<ServiceInstance> existing(RegistryView view, ServiceId service, Instance address) {
        return find(view, service, address)
                .orElseThrow(() -> new RequestException(
                        ErrorKind.NOT_FOUND, "the service has no instance with this ip, port and clusterName"));
    }

    /// Instances of other protocols have other ids, so this compares what Nacos' clients see.
    private static Optional<Registered<ServiceInstance>> find(RegistryView view, ServiceId service, Instance address) {
        if (address.getIp().isBlank()) {
            throw new IllegalArgumentException("the parameter ip is missing");
        }
        return view.instances(service.registryName()).stream()
                .filter(each -> each.value().host().equals(address.getIp())
                        && each.value().definition().port() == address.getPort()
                        && Instances.isInClusterOf(each.value(), address))
                .findFirst();
    }
}
