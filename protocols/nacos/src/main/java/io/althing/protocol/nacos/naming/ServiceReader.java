package io.althing.protocol.nacos.naming;

import com.alibaba.nacos.api.naming.pojo.Instance;
import com.alibaba.nacos.api.naming.pojo.ServiceInfo;
import com.alibaba.nacos.api.naming.remote.request.NotifySubscriberRequest;
import io.althing.feature.registry.state.InstanceChange;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryView;
import io.althing.platform.read.ChangeFeed;
import io.althing.platform.read.Consistency;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.platform.read.Subscription;
import io.althing.protocol.nacos.connection.ChangeNotifier;
import io.althing.protocol.nacos.connection.RequestHandler.Call;
import io.althing.store.auth.Caller;
import io.althing.store.module.KeyspaceView;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;

/// Reads services for Nacos' clients.
final class ServiceReader {
    /// Clients read a service again after this time if they have heard nothing.
    private static final long CACHE_MILLIS = 10_000;

    private final StateAccess<RegistryRequest> access;
    private final InstantSource clock;

    ServiceReader(StateAccess<RegistryRequest> access, InstantSource clock) {
        this.access = access;
        this.clock = clock;
    }

    /// Reads once everything is applied that was committed before. Without a leader this member
    /// responds with its own state: old addresses are better than none.
    private <T> CompletableFuture<T> latest(Caller caller, ReadPermission permission, Function<RegistryView, T> read) {
        Function<KeyspaceView, T> ofKeys = read.compose(RegistryView::new);
        return access.read(caller, permission, ofKeys)
                .exceptionallyCompose(_ -> access.read(caller, permission, Consistency.SERIALIZABLE, ofKeys));
    }

    private static ReadPermission permission(ServiceId service) {
        return ReadPermission.of(RegistryView.serviceName(service.registryName()));
    }

    /// Returns the instances of a service that are enabled.
    ///
    /// @param clusters names of clusters, separated by commas; empty for all
    CompletableFuture<ServiceInfo> instances(Caller caller, ServiceId service, String clusters, boolean isHealthyOnly) {
        return latest(caller, permission(service), registry -> read(registry, service, clusters, isHealthyOnly));
    }

    /// Sends the instances of a service now and whenever they change: a client that subscribes once more
    /// on a new connection ignores the response.
    ///
    /// @param onEnd runs if the caller has lost the permission, or the member stops
    Subscription follow(Call<?> call, ServiceId service, String clusters, Executor executor, Runnable onEnd) {
        access.requireWatch(call.caller());
        var notifier = new ChangeNotifier(call.connection(), executor, () -> {
            ServiceInfo info = access.readNow(keys -> read(new RegistryView(keys), service, clusters, false));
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
                revision.getAsLong() + 1,
                ChangeFeed.waking(notifier::changed, revision),
                _ -> onEnd.run());
        notifier.changed();
        return subscription;
    }

    private ServiceInfo read(RegistryView registry, ServiceId service, String clusters, boolean isHealthyOnly) {
        // Before the read: clients ignore a list that is older than theirs.
        long now = clock.millis();
        Set<String> wanted = clusters.isBlank() ? Set.of() : Set.copyOf(List.of(clusters.split(",", -1)));
        List<Instance> hosts = new ArrayList<>();
        for (var registered : registry.instances(service.registryName())) {
            Instance instance = Instances.found(service, registered.value());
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

    /// Returns the names of the services in a group that the caller may read, in order.
    CompletableFuture<List<String>> names(Caller caller, String namespace, String group) {
        return latest(
                caller,
                ReadPermission.ANY_USER,
                registry -> registry.services().keySet().stream()
                        .map(ServiceId::ofRegistry)
                        .filter(service -> service.namespace().equals(namespace)
                                && service.group().equals(group)
                                && access.mayRead(caller, permission(service)))
                        .map(ServiceId::name)
                        .toList());
    }
}
