package io.althing.spring.discovery;

import io.althing.client.discovery.ServiceInstance;
import io.althing.client.discovery.ServiceView;
import io.althing.client.discovery.Services;
import io.althing.client.discovery.SubscriptionOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.springframework.cloud.client.DefaultServiceInstance;

/// The subscriptions of an application, one per service that it has asked for. They last until the
/// client is closed.
public final class ServiceViews {
    /// The label of instances that expect TLS.
    static final String SECURE = "secure";

    /// The name that Spring Cloud's weighted load balancer reads.
    private static final String WEIGHT = "weight";

    private final Services services;
    private final SubscriptionOptions options;
    private final Consumer<ServiceView> onChange;
    private final Map<String, ServiceView> views = new ConcurrentHashMap<>();

    /// Creates an object without subscriptions.
    ///
    /// @param onChange called with a service's view whenever its instances change
    public ServiceViews(Services services, SubscriptionOptions options, Consumer<ServiceView> onChange) {
        this.services = services;
        this.options = options;
        this.onChange = onChange;
    }

    public ServiceView of(String service) {
        return views.computeIfAbsent(service, name -> {
            ServiceView view = services.subscribe(name, options);
            view.onChange(instances -> onChange.accept(view));
            return view;
        });
    }

    /// Returns the names of all services.
    List<String> names() {
        return services.names().await();
    }

    static org.springframework.cloud.client.ServiceInstance toSpring(ServiceInstance instance) {
        Map<String, String> metadata = new HashMap<>(instance.labels());
        metadata.put(WEIGHT, Integer.toString(instance.weight()));
        return new DefaultServiceInstance(
                instance.id(),
                instance.service(),
                instance.host(),
                instance.port(),
                Boolean.parseBoolean(instance.labels().get(SECURE)),
                metadata);
    }

    /// Returns the instances to call. If none are known yet, waits for the cluster's first
    /// response.
    List<org.springframework.cloud.client.ServiceInstance> instances(String service) {
        ServiceView view = of(service);
        if (view.instances().isEmpty()) {
            view.started().await();
        }
        return toSpring(view);
    }

    static List<org.springframework.cloud.client.ServiceInstance> toSpring(ServiceView view) {
        return view.instances().stream().map(ServiceViews::toSpring).toList();
    }
}
