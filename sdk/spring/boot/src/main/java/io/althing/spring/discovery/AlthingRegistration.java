package io.althing.spring.discovery;

import io.althing.client.discovery.InstanceOptions;
import java.net.URI;
import java.util.Map;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.serviceregistry.Registration;

/// The instance that an application registers.
public record AlthingRegistration(
        String service, String host, int port, Map<String, String> labels, InstanceOptions options)
        implements Registration {
    public AlthingRegistration {
        labels = Map.copyOf(labels);
    }

    @Override
    public String getInstanceId() {
        return host + ":" + port;
    }

    @Override
    public String getServiceId() {
        return service;
    }

    @Override
    public String getHost() {
        return host;
    }

    @Override
    public int getPort() {
        return port;
    }

    @Override
    public boolean isSecure() {
        return Boolean.parseBoolean(labels.get(ServiceViews.SECURE));
    }

    @Override
    public URI getUri() {
        return new DefaultServiceInstance(getInstanceId(), service, host, port, isSecure()).getUri();
    }

    @Override
    public Map<String, String> getMetadata() {
        return labels;
    }
}
