package io.althing.protocol.nacos.naming;

import com.alibaba.nacos.api.naming.pojo.Instance;
import com.alibaba.nacos.api.naming.pojo.ServiceInfo;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryView;
import io.althing.node.Member;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.store.auth.Caller;
import io.althing.store.data.KeyRange;
import io.althing.store.module.VersionCompactedException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;

/// Reads services for Nacos' clients.
final class ServiceReader {
    /// Clients read a service again after this time if they have heard nothing.
    private static final long CACHE_MILLIS = 10_000;

    private final Member member;
    private final Executor executor;
    private final InstantSource clock;

    ServiceReader(Member member, Executor executor, InstantSource clock) {
        this.member = member;
        this.executor = executor;
        this.clock = clock;
    }

    /// Reads once everything is applied that was committed before. Without a leader this member
    /// responds with its own state: old addresses are better than none.
    <T> CompletableFuture<T> latest(Supplier<T> read) {
        var result = new CompletableFuture<T>();
        member.awaitLinearizable(_ -> {
            try {
                executor.execute(() -> {
                    try {
                        result.complete(read.get());
                    } catch (RuntimeException e) {
                        result.completeExceptionally(e);
                    }
                });
            } catch (RejectedExecutionException _) {
                result.completeExceptionally(GrpcErrors.serverStopped());
            }
        });
        return result;
    }

    /// @throws io.grpc.StatusRuntimeException if the caller may not read the service
    void checkPermission(Caller caller, ServiceId service) {
        GrpcErrors.throwIfFailed(member.store().authorizer().checkRead(caller, range(service)));
    }

    private static KeyRange range(ServiceId service) {
        return KeyRange.single(RegistryView.serviceName(service.registryName()));
    }

    /// The instances of a service that are enabled, as this member knows them.
    ///
    /// @param clusters names of clusters, separated by commas; empty for all
    ServiceInfo read(ServiceId service, String clusters, boolean isHealthyOnly) {
        return read(registry -> read(registry, service, clusters, isHealthyOnly));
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

    /// The names of the services in a group that the caller may read, in order.
    List<String> names(Caller caller, String namespace, String group) {
        return read(RegistryView::services).keySet().stream()
                .map(ServiceId::ofRegistry)
                .filter(service -> service.namespace().equals(namespace)
                        && service.group().equals(group)
                        && member.store().authorizer().checkRead(caller, range(service)) == null)
                .map(ServiceId::name)
                .toList();
    }

    /// Reads the latest state of this member.
    private <T> T read(Function<RegistryView, T> read) {
        while (true) {
            try {
                return read.apply(new RegistryView(member.store().keys(RegistryModule.NUMBER)));
            } catch (VersionCompactedException _) {
                // There is a later state.
            }
        }
    }
}
