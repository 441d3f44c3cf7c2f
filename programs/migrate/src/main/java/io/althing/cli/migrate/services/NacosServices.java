package io.althing.cli.migrate.services;

import io.althing.api.v1.Instance;
import io.althing.api.v1.InstanceHealth;
import io.althing.api.v1.InstanceId;
import io.althing.api.v1.InstanceState;
import io.althing.api.v1.RegisterInstanceRequest;
import io.althing.api.v1.ServiceInstance;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.migrate.nacos.NacosApi;
import io.althing.cli.migrate.nacos.NacosLogin;
import io.althing.cli.migrate.services.Registration.Description;
import io.althing.cli.migrate.services.Registration.Endpoint;
import io.althing.cli.migrate.services.Registration.Role;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// Nacos' naming service as the source of a migration. The names and labels here are those with
/// which the cluster's Nacos protocol stores an instance.
public final class NacosServices extends RegistrySystem {
    static final String DEFAULT_CLUSTER = "DEFAULT";
    static final String BEAT_INTERVAL = "preserved.heart.beat.interval";
    static final String BEAT_TIMEOUT = "preserved.heart.beat.timeout";
    static final String DELETE_TIMEOUT = "preserved.ip.delete.timeout";

    /// The metadata of a persistent copy that is disabled only because its original is unhealthy.
    static final String UNHEALTHY = BridgeScope.MARK + "-unhealthy";

    /// The metadata that describes a copy itself, and so is not taken from its original.
    private static final Set<String> OF_COPY =
            Set.of(BridgeScope.MARK, UNHEALTHY, BEAT_INTERVAL, BEAT_TIMEOUT, DELETE_TIMEOUT);

    private static final String CLUSTER_LABEL = "nacos.cluster";
    private static final String WEIGHT_LABEL = "nacos.weight";
    private static final String HEALTH_LABEL = "nacos.unhealthy";
    private static final Set<String> RESERVED = Set.of(CLUSTER_LABEL, WEIGHT_LABEL, HEALTH_LABEL, "nacos.id");
    private static final String ESCAPE = "nacos.metadata.";
    private static final int WEIGHT_MAX = 0xFFFF;

    private final NacosLogin login = new NacosLogin();
    private List<String> namespaces = List.of();

    public NacosServices() {
        super("nacos-services", "Nacos");
    }

    @Override
    String limits() {
        return "thresholds, selectors and metadata of services are not copied, and a namespace that was never"
                + " created in Nacos needs --namespaces";
    }

    @Override
    public void declare(Arguments arguments) {
        login.declare(arguments);
        arguments.option(
                "--namespaces",
                "ID,...",
                "further namespaces, which clients use although they were never created in Nacos",
                value -> namespaces = List.of(value.split(",", -1)));
    }

    @Override
    BridgedRegistry open(String addresses, BridgeScope scope, CommonOptions options) {
        return new NacosRegistry(login.open(addresses, options), scope, namespaces);
    }

    static Description description(Map<String, String> metadata, double weight, boolean isHealthy, boolean isEnabled) {
        Map<String, String> copied = new TreeMap<>(metadata);
        copied.keySet().removeAll(OF_COPY);
        return new Description(
                List.of(), copied, weight, 0, isHealthy ? InstanceHealth.PASSING : InstanceHealth.CRITICAL, isEnabled);
    }

    static String copyId(Endpoint endpoint, BridgeScope scope) {
        return scope.copyId(endpoint.host() + ":" + endpoint.port(), endpoint.cluster() + "\n" + endpoint.service());
    }

    /// Parses a weight, or returns `other` if the text is not a valid weight.
    static double weight(String text, double other) {
        try {
            double weight = Double.parseDouble(text);
            return Double.isFinite(weight) && weight >= 0 ? weight : other;
        } catch (NumberFormatException _) {
            return other;
        }
    }

    @Override
    Optional<Registration> fromCluster(
            ServiceInstance listed, boolean isInMaintenance, BridgeScope scope, BiConsumer<String, String> omissions) {
        Instance instance = listed.getInstance();
        NacosApi.Service service = NacosApi.Service.of(instance.getService());
        if (!service.inCluster().equals(instance.getService())
                || service.name().contains("@@")
                || service.namespace().isBlank()
                || service.group().isBlank()) {
            omissions.accept("services whose names Nacos cannot have are not copied", instance.getService());
            return Optional.empty();
        }
        Map<String, String> metadata = new TreeMap<>();
        instance.getLabelsMap().forEach((name, value) -> {
            if (!RESERVED.contains(name)) {
                metadata.put(name.startsWith(ESCAPE) ? name.substring(ESCAPE.length()) : name, value);
            }
        });
        boolean isEnabled = listed.getState() == InstanceState.UP || listed.getState() == InstanceState.STARTING;
        boolean isHealthy = listed.getHealth() != InstanceHealth.CRITICAL
                && (isEnabled ? listed.getState() == InstanceState.UP : !instance.containsLabels(HEALTH_LABEL));
        var endpoint = new Endpoint(
                instance.getService(),
                instance.getHost(),
                instance.getPort(),
                instance.getLabelsOrDefault(CLUSTER_LABEL, DEFAULT_CLUSTER));
        double weight = weight(instance.getLabelsOrDefault(WEIGHT_LABEL, ""), instance.getWeight());
        return Optional.of(new Registration(
                endpoint,
                description(metadata, weight, isHealthy, isEnabled),
                listed.getLease() == 0 && !listed.getOverdue() ? Role.PERSISTENT : Role.OWN,
                copyId(endpoint, scope),
                instance.getId().getNode()));
    }

    @Override
    Instance.Builder toCluster(Registration original) {
        Endpoint endpoint = original.endpoint();
        double exact = original.description().weight();
        int weight = Math.clamp(Math.round(exact), exact > 0 ? 1 : 0, WEIGHT_MAX);
        var instance = Instance.newBuilder()
                .setService(endpoint.service())
                .setHost(endpoint.host())
                .setPort(endpoint.port())
                .setWeight(weight);
        original.description()
                .metadata()
                .forEach((name, value) -> instance.putLabels(
                        RESERVED.contains(name) || name.startsWith(ESCAPE) ? ESCAPE + name : name, value));
        if (!endpoint.cluster().equals(DEFAULT_CLUSTER)) {
            instance.putLabels(CLUSTER_LABEL, endpoint.cluster());
        }
        return weight == exact ? instance : instance.putLabels(WEIGHT_LABEL, Double.toString(exact));
    }

    @Override
    RegisterInstanceRequest adoption(Registration persistent) {
        Endpoint endpoint = persistent.endpoint();
        String separator = endpoint.cluster().chars().allMatch(Character::isDigit) ? "#" : ":";
        var instance = toCluster(persistent)
                .setId(InstanceId.newBuilder()
                        .setNode("nacos-" + endpoint.service())
                        .setName(endpoint.host() + ":" + endpoint.port()
                                + (endpoint.cluster().equals(DEFAULT_CLUSTER) ? "" : separator + endpoint.cluster())));
        boolean isHealthy = persistent.description().health() == InstanceHealth.PASSING;
        InstanceState enabled = isHealthy ? InstanceState.UP : InstanceState.STARTING;
        return RegisterInstanceRequest.newBuilder()
                .setInstance(isHealthy ? instance : instance.putLabels(HEALTH_LABEL, "true"))
                .setState(persistent.description().isEnabled() ? enabled : InstanceState.DOWN)
                .build();
    }
}
