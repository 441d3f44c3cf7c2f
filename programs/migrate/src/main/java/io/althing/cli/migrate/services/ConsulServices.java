package io.althing.cli.migrate.services;

import io.althing.api.v1.Instance;
import io.althing.api.v1.InstanceHealth;
import io.althing.api.v1.InstanceState;
import io.althing.api.v1.ServiceInstance;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.migrate.JsonServer;
import io.althing.cli.migrate.TargetPort;
import io.althing.cli.migrate.consul.ConsulSystem;
import io.althing.cli.migrate.services.Registration.Description;
import io.althing.cli.migrate.services.Registration.Endpoint;
import io.althing.cli.migrate.services.Registration.Role;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/// Consul's catalog as the source of a migration.
public final class ConsulServices extends RegistrySystem {
    static final String MESH = "proxies and gateways of the service mesh are not copied";
    static final String NO_URL = "services whose names Consul cannot have in a URL are not copied";

    /// The label in which the cluster stores the fields of Consul's service mesh as JSON.
    private static final String FIELDS_LABEL = "consul.fields";

    private static final Pattern METADATA_NAME = Pattern.compile("(?!consul-)[A-Za-z0-9_-]{1,128}");
    private static final int METADATA_BYTES_MAX = 512;

    /// Consul allows 64 entries, and the mark is one of them.
    private static final int METADATA_MAX = 63;

    public ConsulServices() {
        super("consul-services", "Consul");
    }

    @Override
    String limits() {
        return "a copy has another node and another ID, and lacks tagged addresses and the definitions of checks";
    }

    @Override
    BridgedRegistry open(String addresses, BridgeScope scope, CommonOptions options) {
        var http = new JsonServer(new TargetPort(options, "consul", "http", 8500), addresses, options.timeout());
        http.setHeader("X-Consul-Token", options.terminal().variable("ALTHING_FROM_PASSWORD"));
        return new ConsulRegistry(http, scope);
    }

    /// Returns the metadata that a copy can have in Consul, without the mark.
    static Map<String, String> metadata(
            Map<String, String> labels, Endpoint endpoint, BiConsumer<String, String> omissions) {
        Map<String, String> kept = new TreeMap<>();
        new TreeMap<>(labels).forEach((name, value) -> {
            if (name.equals(BridgeScope.MARK) || name.equals(FIELDS_LABEL)) {
                return;
            }
            if (METADATA_NAME.matcher(name).matches()
                    && value.getBytes(StandardCharsets.UTF_8).length <= METADATA_BYTES_MAX
                    && kept.size() < METADATA_MAX) {
                kept.put(name, value);
            } else {
                omissions.accept("metadata that Consul would reject is not copied", name + " of " + endpoint);
            }
        });
        return kept;
    }

    static Role role(InstanceHealth health, boolean isInMaintenance) {
        return health == InstanceHealth.CRITICAL && !isInMaintenance ? Role.FAILED : Role.OWN;
    }

    @Override
    Optional<Registration> fromCluster(
            ServiceInstance listed, boolean isInMaintenance, BridgeScope scope, BiConsumer<String, String> omissions) {
        Instance instance = listed.getInstance();
        var endpoint = new Endpoint(instance.getService(), instance.getHost(), instance.getPort(), "");
        if (endpoint.service().contains("@@")) {
            omissions.accept("services in Nacos' groups and namespaces are not copied", endpoint.service());
            return Optional.empty();
        }
        if (!ConsulSystem.hasUrl(endpoint.service())) {
            omissions.accept(NO_URL, endpoint.service());
            return Optional.empty();
        }
        if (instance.getLabelsOrDefault(FIELDS_LABEL, "").contains("\"Kind\":")) {
            omissions.accept(MESH, endpoint.toString());
            return Optional.empty();
        }
        // Consul has no states, and no weight 0 for a passing instance. Both mean that it gets no calls.
        boolean isDrained = listed.getState() != InstanceState.UP || instance.getWeight() == 0;
        InstanceHealth health = isDrained ? InstanceHealth.CRITICAL : listed.getHealth();
        String node = instance.getId().getNode();
        return Optional.of(new Registration(
                endpoint,
                new Description(
                        instance.getTagsList(),
                        metadata(instance.getLabelsMap(), endpoint, omissions),
                        Math.max(1, instance.getWeight()),
                        instance.getWarningWeight(),
                        health,
                        true),
                role(health, isDrained || isInMaintenance),
                scope.copyId(instance.getId().getName(), node + "\n" + endpoint.service()),
                node));
    }

    @Override
    Instance.Builder toCluster(Registration original) {
        Description description = original.description();
        return Instance.newBuilder()
                .setService(original.endpoint().service())
                .setHost(original.endpoint().host())
                .setPort(original.endpoint().port())
                .addAllTags(description.tags())
                .putAllLabels(description.metadata())
                .setWeight((int) description.weight())
                .setWarningWeight(description.warningWeight());
    }
}
