package io.althing.protocol.nacos.naming;

import com.alibaba.nacos.api.naming.pojo.Instance;
import com.alibaba.nacos.api.naming.pojo.ServiceInfo;
import com.alibaba.nacos.api.naming.remote.request.NotifySubscriberRequest;
import io.althing.feature.registry.service.OwnServices;
import io.althing.feature.registry.state.InstanceChange;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryView;
import io.althing.platform.ProtocolContext;
import io.althing.platform.endpoint.ClientRoute;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.read.ChangeFeed;
import io.althing.platform.read.Consistency;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.platform.read.Subscription;
import io.althing.protocol.nacos.connection.ChangeNotifier;
import io.althing.protocol.nacos.connection.Connection;
import io.althing.protocol.nacos.connection.RequestHandler.Call;
import io.althing.store.auth.Caller;
import io.althing.store.module.KeyspaceView;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Reads services for Nacos' clients.
final class ServiceReader {
    /// Clients read a service again after this time if they have received no notification.
    private static final long CACHE_MILLIS = 10_000;

    private final StateAccess<RegistryRequest> access;
    private final InstantSource clock;

    private final OwnServices own;

    ServiceReader(ProtocolContext context, InstantSource clock) {
        this.access = context.access(RegistryModule.MACHINE);
        this.own = OwnServices.of(context);
        this.clock = clock;
    }

    /// Reads the registry linearizably. If that fails, for example because there is no leader,
    /// reads this member's local state instead: stale addresses are better than none.
    <T> CompletableFuture<T> latest(Caller caller, ReadPermission permission, Function<RegistryView, T> read) {
        Function<KeyspaceView, T> ofKeys = read.compose(RegistryView::new);
        return access.read(caller, permission, ofKeys)
                .exceptionallyCompose(_ -> access.read(caller, permission, Consistency.SERIALIZABLE, ofKeys));
    }

    static ReadPermission permission(ServiceId service) {
        return ReadPermission.of(RegistryView.serviceName(service.registryName()));
    }

    /// Returns the enabled instances of a service.
    ///
    /// @param clusters comma-separated cluster names; empty for all clusters
    CompletableFuture<ServiceInfo> instances(
            Caller caller, ClientRoute route, ServiceId service, String clusters, boolean isHealthyOnly) {
        return latest(caller, permission(service), registry -> read(registry, route, service, clusters, isHealthyOnly));
    }

    /// The enabled instances of a service at a revision.
    record Snapshot(ServiceInfo instances, long revision) {}

    CompletableFuture<Snapshot> snapshot(Caller caller, ClientRoute route, ServiceId service, String clusters) {
        return latest(
                caller,
                permission(service),
                registry -> new Snapshot(read(registry, route, service, clusters, false), registry.revision()));
    }

    /// Pushes the instances of a service to the client now and whenever they change. The first push
    /// is needed because a client that subscribes again on a new connection ignores the response.
    /// Unless the service has changed, that push repeats the response with its timestamp: it can
    /// arrive first, and a client logs "out of date data received" for an older response.
    ///
    /// @param responded what the response to the subscription contains
    /// @param onEnd runs if the caller loses the permission, or the member stops
    Subscription follow(
            Call<?> call, ServiceId service, String clusters, Snapshot responded, Executor executor, Runnable onEnd) {
        access.requireWatch(call.caller());
        // The callbacks must not refer to the call, because no pool counts its request after the response.
        Connection connection = call.connection();
        var unchanged = new AtomicReference<@Nullable ServiceInfo>(responded.instances);
        var notifier = new ChangeNotifier(connection, executor, () -> {
            ServiceInfo info = unchanged.getAndSet(null) instanceof ServiceInfo first
                    ? first
                    : access.readNow(
                            keys -> read(new RegistryView(keys), connection.route(), service, clusters, false));
            var request = NotifySubscriberRequest.buildNotifySubscriberRequest(info);
            request.setNamespace(service.namespace());
            request.setGroupName(service.group());
            request.setServiceName(service.name());
            return request;
        });
        LongSupplier revision = () -> access.readNow(KeyspaceView::revision);
        Subscription subscription = access.follow(
                call.caller(),
                permission(service),
                InstanceChange.range(service.registryName()),
                responded.revision + 1,
                ChangeFeed.waking(
                        () -> {
                            unchanged.set(null);
                            notifier.changed();
                        },
                        revision),
                error -> {
                    onEnd.run();
                    if (error.kind() == ErrorKind.UNAUTHENTICATED) {
                        // After a new password, the client would keep its last list unless it has to reconnect.
                        executor.execute(connection::reset);
                    }
                });
        subscription.whenEnded(own.onChange(service.name(), notifier::changed));
        notifier.changed();
        return subscription;
    }

    private ServiceInfo read(
            RegistryView registry, ClientRoute route, ServiceId service, String clusters, boolean isHealthyOnly) {
        // Take the timestamp before the read, because clients ignore a list that is older than the list they have.
        long now = clock.millis();
        Set<String> wanted = clusters.isBlank() ? Set.of() : Set.copyOf(List.of(clusters.split(",", -1)));
        List<Instance> hosts = new ArrayList<>();
        var all = registry.instances(service.registryName());
        if (all.isEmpty()) {
            own.addresses(service.name(), route)
                    .forEach(address -> hosts.add(Instances.own(service, address, clusters.split(",", -1)[0])));
        }
        for (var registered : all) {
            Instance instance = Instances.found(service, registered.value());
            own.forClient(registered.value().definition(), route).ifPresent(address -> {
                instance.setIp(address.host());
                instance.setPort(address.port());
            });
            if (instance.isEnabled()
                    && (instance.isHealthy() || !isHealthyOnly)
                    && (wanted.isEmpty() || wanted.contains(instance.getClusterName()))) {
                hosts.add(instance);
            }
        }
        var info = new ServiceInfo(service.name(), clusters);
        info.setGroupName(service.group());
        info.setCacheMillis(CACHE_MILLIS);
        info.setLastRefTime(now);
        info.setHosts(hosts);
        return info;
    }

    /// Returns the sorted names of the services in a group that the caller may read.
    CompletableFuture<List<String>> names(Caller caller, String namespace, String group) {
        return services(caller)
                .thenApply(all -> all.stream()
                        .filter(service -> service.namespace().equals(namespace)
                                && service.group().equals(group))
                        .map(ServiceId::name)
                        .toList());
    }

    /// Returns the services that the caller may read, in order.
    CompletableFuture<List<ServiceId>> services(Caller caller) {
        return latest(
                caller,
                ReadPermission.ANY_USER,
                registry -> registry.serviceNames("")
                        .map(ServiceId::ofRegistry)
                        .filter(service -> access.mayRead(caller, permission(service)))
                        .toList());
    }
}
