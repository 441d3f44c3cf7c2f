package io.althing.spring.discovery;

import io.althing.client.discovery.ServiceInstance;
import io.althing.client.discovery.ServiceView;
import org.springframework.cloud.client.loadbalancer.DefaultResponse;
import org.springframework.cloud.client.loadbalancer.EmptyResponse;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.client.loadbalancer.RetryableRequestContext;
import org.springframework.cloud.loadbalancer.core.ReactorServiceInstanceLoadBalancer;
import reactor.core.publisher.Mono;

/// Picks instances like [ServiceView#pick]: by weight and zone, with fewer calls for instances that
/// are warming up. A retried request goes to another instance if there is one.
public final class AlthingLoadBalancer implements ReactorServiceInstanceLoadBalancer {
    private final String service;
    private final ServiceViews views;

    public AlthingLoadBalancer(String service, ServiceViews views) {
        this.service = service;
        this.views = views;
    }

    @Override
    @SuppressWarnings("rawtypes") // As the interface has it.
    public Mono<Response<org.springframework.cloud.client.ServiceInstance>> choose(Request request) {
        ServiceView view = views.of(service);
        if (!view.instances().isEmpty()) {
            return Mono.just(pick(view, request));
        }
        return Mono.fromFuture(view.started().future())
                .map(started -> started.instances().isEmpty() ? new EmptyResponse() : pick(started, request));
    }

    private static Response<org.springframework.cloud.client.ServiceInstance> pick(
            ServiceView view, Request<?> request) {
        ServiceInstance picked = view.pick();
        if (request.getContext() instanceof RetryableRequestContext) {
            var failed = ((RetryableRequestContext) request.getContext()).getPreviousServiceInstance();
            if (failed != null && picked.id().equals(failed.getInstanceId())) {
                picked = view.pickOther(picked);
            }
        }
        return new DefaultResponse(ServiceViews.toSpring(picked));
    }
}
