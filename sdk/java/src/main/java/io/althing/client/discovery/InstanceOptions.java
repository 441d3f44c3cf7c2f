package io.althing.client.discovery;

import io.althing.api.v1.Instance;
import io.althing.api.v1.InstanceId;
import io.althing.api.v1.RegisterInstanceRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Describes an instance to register. Immutable: each method returns changed options.
///
/// ```java
/// InstanceOptions.of("orders", "10.0.0.7", 8080).zone("a").version("4.2").weight(10)
/// ```
public final class InstanceOptions {
    private static final int WEIGHT_MAX = 65_535;

    private final String service;
    private final String host;
    private final int port;
    private String id;
    private String node = "";
    private int weight = 1;
    private Duration ttl = Duration.ofSeconds(10);
    private ServiceInstance.State state = ServiceInstance.State.UP;
    private List<String> tags = List.of();
    private Map<String, String> labels = Map.of();
    private List<HealthCheck> checks = List.of();

    private InstanceOptions(String service, String host, int port) {
        this.service = service;
        this.host = host;
        this.port = port;
        this.id = host + ":" + port;
    }

    /// Returns the options for an instance with the state UP, the id `host:port`, weight 1 and a
    /// TTL of 10 s.
    ///
    /// @param service the name of the service; not empty
    /// @param host the IP address or host name at which callers reach the instance
    /// @param port the instance's port; 0 if it has none
    public static InstanceOptions of(String service, String host, int port) {
        if (service.isEmpty() || host.isEmpty()) {
            throw new IllegalArgumentException("an instance needs the name of its service and a host");
        }
        return new InstanceOptions(service, host, port);
    }

    private InstanceOptions with(Consumer<InstanceOptions> change) {
        InstanceOptions copy = new InstanceOptions(service, host, port);
        copy.id = id;
        copy.node = node;
        copy.weight = weight;
        copy.ttl = ttl;
        copy.state = state;
        copy.tags = tags;
        copy.labels = labels;
        copy.checks = checks;
        change.accept(copy);
        return copy;
    }

    /// Sets the instance's id, which is `host:port` by default. A later registration with the same
    /// id replaces this one, so an application should keep its id across restarts.
    public InstanceOptions id(String other) {
        return with(copy -> copy.id = other);
    }

    /// Sets the registered node on which the instance runs, such as an agent's node. The node's
    /// health checks then also apply to the instance. By default, the instances of a service share
    /// one node.
    public InstanceOptions node(String other) {
        return with(copy -> copy.node = other);
    }

    /// Sets the weight, 0 to 65,535. An instance receives calls in proportion to its weight.
    public InstanceOptions weight(int other) {
        if (other < 0 || other > WEIGHT_MAX) {
            throw new IllegalArgumentException("a weight is from 0 to " + WEIGHT_MAX + ", not " + other);
        }
        return with(copy -> copy.weight = other);
    }

    /// Sets how long after its last heartbeat the instance is removed, in whole seconds. The server
    /// raises a value that is too short to survive a leader election.
    public InstanceOptions ttl(Duration other) {
        if (other.toSeconds() < 1) {
            throw new IllegalArgumentException("the TTL of an instance must be at least 1 s, not " + other);
        }
        return with(copy -> copy.ttl = other);
    }

    /// Sets the initial state. An application that is not ready yet registers as STARTING, and
    /// calls [Registration#setState] later.
    public InstanceOptions state(ServiceInstance.State other) {
        return with(copy -> copy.state = other);
    }

    /// Sets the instance's zone. Subscribers can prefer instances in their own zone; see
    /// [SubscriptionOptions#zone].
    public InstanceOptions zone(String zone) {
        return label(ServiceInstance.ZONE, zone);
    }

    public InstanceOptions version(String version) {
        return label(ServiceInstance.VERSION, version);
    }

    /// Adds a label.
    public InstanceOptions label(String name, String value) {
        return with(copy -> {
            Map<String, String> all = new LinkedHashMap<>(labels);
            all.put(name, value);
            copy.labels = Map.copyOf(all);
        });
    }

    public InstanceOptions tags(List<String> other) {
        return with(copy -> copy.tags = List.copyOf(other));
    }

    /// Adds a health check that the cluster runs. While the check fails, subscribers do not pick
    /// the instance.
    public InstanceOptions check(HealthCheck check) {
        return with(copy -> {
            List<HealthCheck> all = new ArrayList<>(checks);
            all.add(check);
            copy.checks = List.copyOf(all);
        });
    }

    String service() {
        return service;
    }

    String id() {
        return id;
    }

    Duration ttl() {
        return ttl;
    }

    ServiceInstance.State state() {
        return state;
    }

    RegisterInstanceRequest toWire(ServiceInstance.State current, long lease) {
        RegisterInstanceRequest.Builder request = RegisterInstanceRequest.newBuilder()
                .setInstance(Instance.newBuilder()
                        .setId(InstanceId.newBuilder().setNode(node).setName(id))
                        .setService(service)
                        .setHost(host)
                        .setPort(port)
                        .setWeight(weight)
                        .addAllTags(tags)
                        .putAllLabels(labels))
                .setState(ServiceInstance.toWire(current))
                .setLease(lease);
        checks.forEach(check -> request.addChecks(check.toWire()));
        return request.build();
    }
}
