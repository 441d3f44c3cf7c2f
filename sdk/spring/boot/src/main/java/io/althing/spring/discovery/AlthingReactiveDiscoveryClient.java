package io.althing.spring.discovery;

import io.althing.client.discovery.ServiceView;
import io.althing.client.discovery.Services;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/// The non-blocking variant of [AlthingDiscoveryClient].
public final class AlthingReactiveDiscoveryClient implements ReactiveDiscoveryClient {
    private final ServiceViews views;
    private final Services services;

    public AlthingReactiveDiscoveryClient(ServiceViews views, Services services) {
        this.views = views;
        this.services = services;
    }

    @Override
    public String description() {
        return "Althing's service registry";
    }

    @Override
    public Flux<ServiceInstance> getInstances(String serviceId) {
        return Flux.defer(() -> {
            ServiceView view = views.of(serviceId);
            return view.instances().isEmpty()
                    ? Mono.fromFuture(view.started().future()).flatMapIterable(ServiceViews::toSpring)
                    : Flux.fromIterable(ServiceViews.toSpring(view));
        });
    }

    @Override
    public Flux<String> getServices() {
        return Mono.fromFuture(() -> services.names().future()).flatMapIterable(names -> names);
    }

    @Override
    public Mono<Void> reactiveProbe() {
        return getServices().then();
    }
}
