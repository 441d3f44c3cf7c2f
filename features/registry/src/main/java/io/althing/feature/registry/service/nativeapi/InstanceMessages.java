package io.althing.feature.registry.service.nativeapi;

import io.althing.api.mapping.Mapping;
import io.althing.api.v1.HealthCheck;
import io.althing.api.v1.InstanceHealth;
import io.althing.feature.registry.service.SharedNodes;
import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.RegistryResponse.Reason;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.ServiceInstance;
import java.time.Duration;
import java.util.Collections;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;

/// Converts between the registry's records and their gRPC messages.
///
/// @param ageMillis returns the age of a revision in milliseconds, as far as this member knows
///     it
record InstanceMessages(LongUnaryOperator ageMillis) {
    private static final Mapping<InstanceState, io.althing.api.v1.InstanceState> STATE =
            Mapping.of(InstanceState.class, io.althing.api.v1.InstanceState.class);
    private static final Mapping<Health, InstanceHealth> HEALTH = Mapping.of(Health.class, InstanceHealth.class);
    /// The prefix of the names of shared nodes. Programs without a node of their own share one node
    /// per service, so that they need only the permission for the service.
    private static final String PROGRAMS = "sdk-";

    private static final int WEIGHT_MAX = 65_535;
    private static final long INTERVAL_MIN_MILLIS = 1_000;
    private static final long INTERVAL_MILLIS = 10_000;

    static InstanceId id(io.althing.api.v1.InstanceId message) {
        return new InstanceId(message.getNode(), message.getName());
    }

    static io.althing.api.v1.InstanceId message(InstanceId id) {
        return io.althing.api.v1.InstanceId.newBuilder()
                .setNode(id.node())
                .setName(id.name())
                .build();
    }

    static boolean isOnOwnNode(io.althing.api.v1.Instance message) {
        String node = message.getId().getNode();
        return !node.isEmpty() && !node.equals(SharedNodes.NACOS_PREFIX + message.getService());
    }

    static Instance instance(io.althing.api.v1.Instance message) {
        String node = message.getId().getNode();
        if (message.getService().isEmpty() || message.getId().getName().isEmpty()) {
            throw Reason.INVALID.because("an instance needs both a service name and an instance name");
        }
        if (node.isEmpty() && message.getHost().isEmpty()) {
            throw Reason.INVALID.because("an instance needs a host, or a node that has an address");
        }
        int weight = message.hasWeight() ? message.getWeight() : 1;
        return new Instance(
                new InstanceId(
                        node.isEmpty() ? sharedNode(message.getService()) : node,
                        message.getId().getName()),
                message.getService(),
                message.getHost(),
                message.getPort(),
                message.getTagsList(),
                new TreeMap<>(message.getLabelsMap()),
                Collections.emptySortedMap(),
                weight(weight),
                weight(message.hasWarningWeight() ? message.getWarningWeight() : weight),
                false);
    }

    private static int weight(int weight) {
        if (weight < 0 || weight > WEIGHT_MAX) {
            throw Reason.INVALID.because("a weight is from 0 to " + WEIGHT_MAX + ", not " + weight);
        }
        return weight;
    }

    static InstanceState state(io.althing.api.v1.InstanceState message) {
        return switch (message) {
            case UP -> InstanceState.UP;
            case STARTING -> InstanceState.STARTING;
            case DRAINING -> InstanceState.DRAINING;
            case DOWN -> InstanceState.DOWN;
            case UNRECOGNIZED -> throw Reason.INVALID.because("unknown state: upgrade the server");
        };
    }

    private static io.althing.api.v1.InstanceState message(InstanceState state) {
        return STATE.apply(state);
    }

    static Health health(InstanceHealth message) {
        return switch (message) {
            case PASSING -> Health.PASSING;
            case WARNING -> Health.WARNING;
            case CRITICAL -> Health.CRITICAL;
            case UNRECOGNIZED -> throw Reason.INVALID.because("unknown health: upgrade the server");
        };
    }

    static InstanceHealth message(Health health) {
        return HEALTH.apply(health);
    }

    /// Returns the id of one of an instance's checks.
    ///
    /// @param number the number of the check, counted from 1; 0 for the check that holds the health
    ///     which the program reports itself
    static CheckId checkId(InstanceId instance, int number) {
        String name = "service:" + instance.name();
        return new CheckId(instance.node(), number == 0 ? name : name + ":" + number);
    }

    static Check check(InstanceId instance, int number, HealthCheck message) {
        long interval = message.getIntervalMillis() == 0 ? INTERVAL_MILLIS : message.getIntervalMillis();
        if (interval < INTERVAL_MIN_MILLIS) {
            throw Reason.INVALID.because("the interval of a health check is at least 1 s, not " + interval + " ms");
        }
        long timeout = message.getTimeoutMillis() == 0
                ? Math.min(interval, INTERVAL_MILLIS)
                : Math.min(message.getTimeoutMillis(), interval);
        CheckKind kind = switch (message.getKind()) {
            case HTTP -> CheckKind.HTTP;
            case TCP -> CheckKind.TCP;
            case GRPC -> CheckKind.GRPC;
            case UNRECOGNIZED -> throw Reason.INVALID.because("unknown kind of health check: upgrade the server");
        };
        int failures = Math.max(1, message.getFailuresBeforeCritical());
        CheckDefinition definition = new CheckDefinition(
                kind,
                message.getTarget(),
                Collections.emptySortedMap(),
                Duration.ofMillis(interval),
                Duration.ofMillis(timeout),
                Math.max(1, message.getSuccessesBeforePassing()),
                failures,
                failures,
                Duration.ZERO,
                "");
        String title = kind + " " + message.getTarget();
        return new Check(checkId(instance, number), title, instance.name(), Health.PASSING, "", "", definition);
    }

    io.althing.api.v1.ServiceInstance message(Registered<ServiceInstance> registered) {
        return message(registered.value(), registered.createRevision());
    }

    /// @param createRevision the revision at which the instance was registered
    io.althing.api.v1.ServiceInstance message(ServiceInstance instance, long createRevision) {
        Instance definition = instance.definition();
        return io.althing.api.v1.ServiceInstance.newBuilder()
                .setInstance(io.althing.api.v1.Instance.newBuilder()
                        .setId(message(definition.id()))
                        .setService(definition.service())
                        .setHost(instance.host())
                        .setPort(definition.port())
                        .addAllTags(definition.tags())
                        .putAllLabels(definition.labels())
                        .setWeight(definition.passingWeight())
                        .setWarningWeight(definition.warningWeight()))
                .setState(message(instance.state()))
                .setHealth(message(instance.health()))
                .setLease(instance.lease())
                .setAgeMillis(ageMillis.applyAsLong(createRevision))
                .setOverdue(instance.isOverdue())
                .build();
    }

    /// Returns the name of the node that a service's instances share if they specify no node.
    static String sharedNode(String service) {
        return PROGRAMS + service;
    }
}
