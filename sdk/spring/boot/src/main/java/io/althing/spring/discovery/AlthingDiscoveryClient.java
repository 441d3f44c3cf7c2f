package io.althing.spring.discovery;

import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/// Finds the instances of services. The first call for a service subscribes to it; later ones read
/// the local list, which the cluster keeps up to date.
public final class AlthingDiscoveryClient implements DiscoveryClient {
    private final ServiceViews views;

    public AlthingDiscoveryClient(ServiceViews views) {
        this.views = views;
    }

    @Override
    public String description() {
        return "Althing's service registry";
    }

    /// Returns the available instances. If there are none, or the cluster cannot be reached,
    /// returns the last ones that were available.
    @Override
    public List<ServiceInstance> getInstances(String serviceId) {
        return views.instances(serviceId);
    }

    @Override
    public List<String> getServices() {
        return views.names();
    }

    @Override
    public void probe() {
        views.names();
    }
}
