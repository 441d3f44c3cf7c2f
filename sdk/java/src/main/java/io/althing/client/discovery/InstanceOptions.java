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

    /// An instance that is UP, has the id `host:port`, weight 1, and a TTL of 10 s.
    ///
    /// @param service name of the service; not empty
    /// @param host the IP address or host name at which others reach it
    /// @param port 0 for none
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

    /// Another id than `host:port`. A later registration with the same id replaces this one, so a
    /// program that restarts should keep it.
    public InstanceOptions id(String other) {
        return with(copy -> copy.id = other);
    }

    /// The registered node that the instance runs on, such as that of an agent. Its health checks
    /// count for the instance, too. By default the instance is on a node that its service shares.
    public InstanceOptions node(String other) {
        return with(copy -> copy.node = other);
    }

    /// Its share of the calls, compared with other instances: 0 to 65,535.
    public InstanceOptions weight(int other) {
        if (other < 0 || other > WEIGHT_MAX) {
            throw new IllegalArgumentException("a weight is from 0 to " + WEIGHT_MAX + ", not " + other);
        }
        return with(copy -> copy.weight = other);
    }

    /// How long after the last heartbeat the instance is removed, in whole seconds. The server
    /// raises it to a minimum that outlasts an election.
    public InstanceOptions ttl(Duration other) {
        if (other.toSeconds() < 1) {
            throw new IllegalArgumentException("the TTL of an instance must be at least 1 s, not " + other);
        }
        return with(copy -> copy.ttl = other);
    }

    /// The first state. A program that is not ready yet registers as STARTING, and calls
    /// [Registration#setState] later.
    public InstanceOptions state(ServiceInstance.State other) {
        return with(copy -> copy.state = other);
    }

    /// Clients prefer instances in their own zone; see [SubscriptionOptions#zone].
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

    /// Adds a health check that the cluster runs. A failed one takes the instance out of use until
    /// it passes again.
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
