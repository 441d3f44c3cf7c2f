package io.althing.protocol.nacos.naming;

import com.alibaba.nacos.api.naming.pojo.Instance;
import com.alibaba.nacos.api.naming.pojo.ServiceInfo;
import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.Adjustment;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.platform.endpoint.ClientRoute;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.Outcomes;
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
import java.util.function.Predicate;

/// Implements the registry calls for HTTP clients, which have no lasting connection. Each ephemeral
/// instance has its own lease. Heartbeats renew that lease through any member, without a write. No
/// method blocks.
public final class Naming {
    @Limit(
            of = "time that an instance outlives its last heartbeat",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.SECONDS,
            beyond = "it is removed")
    private static final long TTL_SECONDS_MAX = 3_600;

    private final Member member;
    private final StateAccess<RegistryRequest> registry;
    private final ServiceReader reader;
    private final RegistryWrites writes;

    /// The summary of a service in a list of services. The field names are those of Nacos' API.
    public record Summary(String name, String groupName, long clusterCount, int ipCount, long healthyInstanceCount) {}

    public Naming(ProtocolContext context, InstantSource clock) {
        this.member = context.member();
        this.registry = context.access(RegistryModule.MACHINE);
        this.reader = new ServiceReader(context, clock);
        this.writes = new RegistryWrites(context);
    }

    /// Returns the enabled instances of a service.
    ///
    /// @param clusters comma-separated cluster names; empty for all clusters
    public CompletableFuture<ServiceInfo> instances(
            Caller caller, ClientRoute route, ServiceId service, String clusters, boolean isHealthyOnly) {
        return reader.instances(caller, route, service, clusters, isHealthyOnly);
    }

    public CompletableFuture<List<Instance>> allInstances(Caller caller, ServiceId service) {
        return reader.latest(caller, ServiceReader.permission(service), view -> all(view, service));
    }

    /// Returns all instances of the wanted services that the caller may read.
    public CompletableFuture<List<Instance>> instancesOf(Caller caller, Predicate<ServiceId> isWanted) {
        return reader.services(caller)
                .thenCompose(services -> reader.latest(
                        caller,
                        ReadPermission.ANY_USER,
                        view -> services.stream()
                                .filter(isWanted)
                                .flatMap(service -> all(view, service).stream())
                                .toList()));
    }

    /// Returns a summary of each service that the caller may read, in all namespaces.
    public CompletableFuture<List<Summary>> summaries(Caller caller) {
        return reader.services(caller).thenCompose(services -> summaries(caller, services));
    }

    private static List<Instance> all(RegistryView view, ServiceId service) {
        return view.instances(service.registryName()).stream()
                .map(each -> Instances.found(service, each.value()))
                .toList();
    }

    /// Returns the instance with the given address and cluster. The future fails with `NOT_FOUND`
    /// if there is none.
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

    /// Returns a summary of each service. It does not check the permission for each service.
    ///
    /// @param services services that [#services] has returned for this caller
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
        if (!instance.isEphemeral()) {
            return writes.registerPersistent(caller, service, instance);
        }
        var registered = Instances.registered(service, instance);
        // Check the permission first, so that no lease is granted to a client whose registration will be refused.
        registry.require(caller, toWrite(service));
        long ttlSeconds = Math.clamp(Math.ceilDiv(instance.getInstanceHeartBeatTimeOut(), 1000L), 1, TTL_SECONDS_MAX);
        return writes.grant(caller, ttlSeconds)
                .thenCompose(id -> writes.write(
                        caller,
                        service,
                        List.of(new RegistryOperation.PutInstance(
                                registered, Instances.state(instance), id, RegistryOperation.ANY))));
    }

    /// Handles a heartbeat by renewing the lease of the instance.
    ///
    /// @return the instance, or empty if it is no longer registered
    public CompletableFuture<Optional<Instance>> renew(Caller caller, ServiceId service, Instance address) {
        InstanceId id = Instances.id(service, address);
        return registry.read(caller, toWrite(service), keys -> Optional.ofNullable(new RegistryView(keys).instance(id)))
                .thenCompose(found -> found.map(Registered::value)
                        .filter(each -> each.definition().service().equals(service.registryName()))
                        .map(each -> renew(each)
                                .thenApply(isAlive -> Optional.of(Instances.found(service, each))
                                        .filter(_ -> isAlive)))
                        .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty())));
    }

    private CompletableFuture<Boolean> renew(ServiceInstance instance) {
        if (instance.lease() == 0) {
            // An overdue instance has lost its lease, and must register again to get a new lease.
            return CompletableFuture.completedFuture(!instance.isOverdue());
        }
        return Outcomes.<Long>of(done -> member.keepAlive(instance.lease(), done))
                .thenApply(ttl -> ttl > 0);
    }

    /// Removes an instance. Does nothing if there is no such instance.
    public CompletableFuture<Void> deregister(Caller caller, ServiceId service, Instance address) {
        return change(
                caller,
                service,
                view -> find(view, service, address).stream()
                        .<RegistryOperation>map(each -> new RegistryOperation.DeleteInstance(
                                each.value().definition().id(), RegistryOperation.ANY))
                        .toList());
    }

    /// Updates an instance, regardless of which client registered it. The instance keeps its lease.
    public CompletableFuture<Void> update(Caller caller, ServiceId service, Instance address, InstanceUpdate update) {
        return change(caller, service, view -> operations(existing(view, service, address), update));
    }

    private static List<RegistryOperation> operations(Registered<ServiceInstance> found, InstanceUpdate update) {
        ServiceInstance before = found.value();
        InstanceId id = before.definition().id();
        List<RegistryOperation> operations = new ArrayList<>();
        boolean isHealthy = Objects.requireNonNullElse(update.isHealthy(), Instances.isReportedHealthy(before));
        var after = Instances.withHealth(before.definition(), isHealthy);
        if (!after.equals(before.definition())) {
            if (before.isOverdue()) {
                throw ErrorKind.FAILED_PRECONDITION.because(
                        "the instance has missed its heartbeats: register it again");
            }
            operations.add(
                    new RegistryOperation.PutInstance(after, before.state(), before.lease(), found.changeRevision()));
        }
        Adjustment adjustment = Instances.adjustment(update);
        if (!adjustment.equals(Adjustment.NONE)) {
            operations.add(new RegistryOperation.AdjustInstance(id, adjustment, false));
        }
        InstanceState enabled = isHealthy ? InstanceState.UP : InstanceState.STARTING;
        Boolean isEnabled = update.isEnabled();
        if (isEnabled != null) {
            // Use an operator's override, so that the instance stays disabled when its client registers it again.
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
                .thenCompose(each -> writes.write(caller, service, each));
    }

    static ReadPermission toWrite(ServiceId service) {
        return ReadPermission.toWrite(RegistryView.serviceName(service.registryName()));
    }

    private static Registered<ServiceInstance> existing(RegistryView view, ServiceId service, Instance address) {
        return find(view, service, address)
                .orElseThrow(() ->
                        ErrorKind.NOT_FOUND.because("the service has no instance with this ip, port and clusterName"));
    }

    /// Finds an instance by host, port and cluster. The id cannot be used, because instances that
    /// other protocols registered have ids of another form.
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
