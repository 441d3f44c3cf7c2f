package io.althing.protocol.consul.http;

import io.althing.feature.registry.state.datacenter.RegistryLocation;
import io.althing.platform.Datacenters;
import io.althing.platform.ProtocolContext;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// Decides how to answer requests that name another data centre with the parameter `dc`. Reads of
/// services and their health use a local copy of the other registry. All other requests are
/// forwarded to the other cluster.
public final class OtherDatacenters implements AutoCloseable {
    /// The parts of the API that can be answered from a copy of another registry.
    private static final List<String> COPIED = List.of("catalog", "health", "coordinate");

    private final ProtocolContext context;
    private final Map<String, RequestForwarder> forwarders = new TreeMap<>();

    /// @throws IOException if the certificate authorities of another data centre cannot be read
    public OtherDatacenters(ProtocolContext context, ResponseMemory memory) throws IOException {
        this.context = context;
        for (Map.Entry<String, Datacenters.Other> other :
                Datacenters.of(context).others().entrySet()) {
            var forwarder = RequestForwarder.open(other.getValue(), memory);
            if (forwarder != null) {
                forwarders.put(other.getKey(), forwarder);
            }
        }
    }

    /// Returns whether a request must be forwarded to another cluster.
    ///
    /// @param group the segment of the path after `/v1`, such as `health`
    boolean isForwarded(String method, String group, ApiRequest request) {
        boolean isCopied = method.equals("GET")
                && COPIED.contains(group)
                && !request.parameters().containsKey("consistent");
        return !isLocal(group, request) && !isCopied;
    }

    private boolean isLocal(String group, ApiRequest request) {
        String name = request.datacenter();
        // An agent belongs to one data centre, so its routes ignore the parameter.
        return name.isEmpty() || name.equalsIgnoreCase(Datacenters.of(context).local()) || group.equals("agent");
    }

    /// Returns the registry from which to answer a request that is not forwarded.
    ///
    /// @throws ApiException if the request needs the copy of a data centre that is unknown
    RegistryLocation locate(String group, ApiRequest request) {
        return isLocal(group, request) ? RegistryLocation.LOCAL : copyOf(request.datacenter());
    }

    private RegistryLocation copyOf(String name) {
        String local = Datacenters.of(context).local();
        var copy = RegistryLocation.find(name, local, context.member().store());
        if (copy == null) {
            throw noPath();
        }
        return copy;
    }

    private static ApiException noPath() {
        return new ApiException(500, "No path to datacenter");
    }

    /// Returns the forwarder for a data centre.
    ///
    /// @throws ApiException if the address of the other cluster's API is not known
    RequestForwarder forwarder(String name) {
        String other = name.toLowerCase(Locale.ROOT);
        var forwarder = forwarders.get(other);
        if (forwarder != null) {
            return forwarder;
        }
        if (Datacenters.of(context).others().containsKey(other)) {
            throw new ApiException(
                    500,
                    noPath().text() + " " + other + " for this request: only its services are copied. Set consul-url in"
                            + " the file of --follow-datacenters");
        }
        throw noPath();
    }

    @Override
    public void close() {
        forwarders.values().forEach(RequestForwarder::close);
    }
}
