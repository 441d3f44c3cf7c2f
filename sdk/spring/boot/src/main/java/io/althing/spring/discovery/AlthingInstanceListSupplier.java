package io.althing.spring.discovery;

import io.althing.client.discovery.ServiceView;
import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;

/// Supplies load balancers with the instances of a service, first the current list and then a new
/// list after each change. It needs no cache. Once the service has had an instance, the list is
/// never empty.
public final class AlthingInstanceListSupplier implements ServiceInstanceListSupplier {
    private final String service;
    private final ServiceViews views;

    public AlthingInstanceListSupplier(String service, ServiceViews views) {
        this.service = service;
        this.views = views;
    }

    @Override
    public String getServiceId() {
        return service;
    }

    @Override
    public Flux<List<ServiceInstance>> get() {
        return Flux.create(this::emit, FluxSink.OverflowStrategy.LATEST);
    }

    private void emit(FluxSink<List<ServiceInstance>> sink) {
        ServiceView view = views.of(service);
        if (!view.instances().isEmpty()) {
            // Emit the current list at once, because load balancers take only the first list and then cancel.
            sink.next(ServiceViews.toSpring(view));
        }
        if (sink.isCancelled()) {
            return;
        }
        view.started().onAnswer(started -> follow(started, sink), sink::error);
    }

    private static void follow(ServiceView view, FluxSink<List<ServiceInstance>> sink) {
        Runnable end = view.onChange(instances -> sink.next(ServiceViews.toSpring(view)));
        sink.onDispose(end::run);
    }
}
