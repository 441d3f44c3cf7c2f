package io.althing.client.discovery;

import io.althing.api.v1.Instance;
import java.util.List;
import java.util.Map;

/// One registered instance of a service.
///
/// @param id the instance's id, which is unique among the instances of all services on its node
/// @param host the IP address or host name
/// @param port the port; 0 if the instance has none
/// @param weight the instance's relative share of the calls, for its current health
/// @param labels metadata such as `zone` and `version`
/// @param datacenter the instance's data centre; empty for that of the connected cluster
public record ServiceInstance(
        String service,
        String node,
        String id,
        String host,
        int port,
        State state,
        Health health,
        int weight,
        List<String> tags,
        Map<String, String> labels,
        String datacenter) {
    /// The name of the label that holds the instance's zone or data hall.
    public static final String ZONE = "zone";

    /// The name of the label that holds the application's version.
    public static final String VERSION = "version";

    /// The lifecycle state of an instance, which the application or an operator sets.
    public enum State {
        /// Not ready for calls yet.
        STARTING,
        UP,
        /// The instance still responds, but will stop soon and should get no new calls.
        DRAINING,
        DOWN
    }

    /// The health of an instance, which is the worst result of its health checks.
    public enum Health {
        PASSING,
        WARNING,
        CRITICAL
    }

    public ServiceInstance {
        tags = List.copyOf(tags);
        labels = Map.copyOf(labels);
    }

    /// Returns whether clients should call it: it is UP and not CRITICAL.
    public boolean isAvailable() {
        return state == State.UP && health != Health.CRITICAL;
    }

    /// Returns the zone, or an empty text.
    public String zone() {
        return labels.getOrDefault(ZONE, "");
    }

    /// Returns the version of the program, or an empty text.
    public String version() {
        return labels.getOrDefault(VERSION, "");
    }

    /// Returns `host:port`, with an IPv6 address in brackets.
    public String address() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    static ServiceInstance of(io.althing.api.v1.ServiceInstance wire) {
        return of(wire, "");
    }

    static ServiceInstance of(io.althing.api.v1.ServiceInstance wire, String datacenter) {
        Instance instance = wire.getInstance();
        Health health = health(wire.getHealth());
        return new ServiceInstance(
                instance.getService(),
                instance.getId().getNode(),
                instance.getId().getName(),
                instance.getHost(),
                instance.getPort(),
                state(wire.getState()),
                health,
                health == Health.WARNING ? instance.getWarningWeight() : instance.getWeight(),
                instance.getTagsList(),
                instance.getLabelsMap(),
                datacenter);
    }

    static Health health(io.althing.api.v1.InstanceHealth wire) {
        return switch (wire) {
            case PASSING -> Health.PASSING;
            case WARNING -> Health.WARNING;
            case CRITICAL, UNRECOGNIZED -> Health.CRITICAL;
        };
    }

    private static State state(io.althing.api.v1.InstanceState wire) {
        return switch (wire) {
            case UP -> State.UP;
            case STARTING -> State.STARTING;
            case DRAINING -> State.DRAINING;
            case DOWN, UNRECOGNIZED -> State.DOWN;
        };
    }

    static io.althing.api.v1.InstanceState toWire(State state) {
        return switch (state) {
            case UP -> io.althing.api.v1.InstanceState.UP;
            case STARTING -> io.althing.api.v1.InstanceState.STARTING;
            case DRAINING -> io.althing.api.v1.InstanceState.DRAINING;
            case DOWN -> io.althing.api.v1.InstanceState.DOWN;
        };
    }

    static io.althing.api.v1.InstanceHealth toWire(Health health) {
        return switch (health) {
            case PASSING -> io.althing.api.v1.InstanceHealth.PASSING;
            case WARNING -> io.althing.api.v1.InstanceHealth.WARNING;
            case CRITICAL -> io.althing.api.v1.InstanceHealth.CRITICAL;
        };
    }
}
