package io.althing.protocol.nacos.naming;

import com.alibaba.nacos.api.common.Constants;
import com.alibaba.nacos.api.naming.pojo.Instance;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.ServiceInstance;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Converts instances between Nacos' API and the registry.
///
/// Nacos' metadata are the labels in the registry. What the registry has no field for is in labels
/// of its own.
final class Instances {
    /// All instances of a service are on one node, so that the permission for the service is
    /// enough.
    private static final String NODE = "nacos-";

    private static final String CLUSTER_LABEL = "nacos.cluster";

    /// Only for a weight that is no whole number.
    private static final String WEIGHT_LABEL = "nacos.weight";

    /// Only for an id that the client has chosen.
    private static final String ID_LABEL = "nacos.id";

    /// Only for an instance that is not healthy. Its state says so too, but not while it is offline.
    private static final String HEALTH_LABEL = "nacos.unhealthy";

    /// Stands in front of names of metadata that would be taken for one of these labels.
    private static final String ESCAPE = "nacos.metadata.";

    private static final int WEIGHT_MAX = 0xFFFF;
    private static final Pattern CLUSTER_NAME = Pattern.compile("[0-9A-Za-z_-]{1,64}");

    private Instances() {}

    static String node(ServiceId service) {
        return NODE + service.registryName();
    }

    /// @throws IllegalArgumentException if it has no address
    static InstanceId id(ServiceId service, Instance instance) {
        String ip = Objects.requireNonNullElse(instance.getIp(), "");
        if (ip.isBlank()) {
            throw new IllegalArgumentException("an instance needs an IP address or host name");
        }
        String address = ip + ":" + instance.getPort();
        String cluster = cluster(instance);
        // Behind a colon, a number would be taken for the port of a longer IPv6 address.
        String separator = cluster.chars().allMatch(Character::isDigit) ? "#" : ":";
        return new InstanceId(
                node(service),
                cluster.equals(Constants.DEFAULT_CLUSTER_NAME) ? address : address + separator + cluster);
    }

    /// Clients separate the names of clusters with commas.
    private static String cluster(Instance instance) {
        String cluster = Objects.requireNonNullElse(instance.getClusterName(), "");
        if (cluster.isBlank()) {
            return Constants.DEFAULT_CLUSTER_NAME;
        }
        if (!CLUSTER_NAME.matcher(cluster).matches()) {
            throw new IllegalArgumentException("the name of a cluster has up to 64 letters, digits, - and _");
        }
        return cluster;
    }

    static io.althing.feature.registry.state.model.Instance registered(ServiceId service, Instance instance) {
        SortedMap<String, String> labels = new TreeMap<>();
        Objects.requireNonNullElse(instance.getMetadata(), Map.<String, String>of())
                .forEach((name, value) -> labels.put(label(name), Objects.requireNonNullElse(value, "")));
        if (instance.getInstanceId() != null && !instance.getInstanceId().isEmpty()) {
            labels.put(ID_LABEL, instance.getInstanceId());
        }
        if (!cluster(instance).equals(Constants.DEFAULT_CLUSTER_NAME)) {
            labels.put(CLUSTER_LABEL, cluster(instance));
        }
        if (!instance.isHealthy()) {
            labels.put(HEALTH_LABEL, "true");
        }
        int weight = weight(instance.getWeight());
        if (weight != instance.getWeight()) {
            labels.put(WEIGHT_LABEL, Double.toString(instance.getWeight()));
        }
        return new io.althing.feature.registry.state.model.Instance(
                id(service, instance),
                service.registryName(),
                instance.getIp(),
                instance.getPort(),
                List.of(),
                labels,
                Collections.emptySortedMap(),
                weight,
                weight,
                false);
    }

    /// Returns an instance with the weight, metadata and health of an update. All else stays.
    static io.althing.feature.registry.state.model.Instance updated(
            io.althing.feature.registry.state.model.Instance before, InstanceUpdate update, boolean isHealthy) {
        SortedMap<String, String> labels = new TreeMap<>(before.labels());
        update.metadata().forEach((name, value) -> labels.put(label(name), value));
        // The owners of other instances change their state without this label.
        if (before.id().node().startsWith(NODE)) {
            labels.compute(HEALTH_LABEL, (_, _) -> isHealthy ? null : "true");
        }
        Double weight = update.weight();
        if (weight != null) {
            labels.remove(WEIGHT_LABEL);
            if (weight(weight) != weight) {
                labels.put(WEIGHT_LABEL, Double.toString(weight));
            }
        }
        return new io.althing.feature.registry.state.model.Instance(
                before.id(),
                before.service(),
                before.address(),
                before.port(),
                before.tags(),
                labels,
                before.taggedAddresses(),
                weight == null ? before.passingWeight() : weight(weight),
                weight == null ? before.warningWeight() : weight(weight),
                before.isTagOverrideEnabled());
    }

    /// Whether an instance at the same address is in the cluster of this one.
    static boolean isInClusterOf(ServiceInstance registered, Instance address) {
        return cluster(address)
                .equals(registered.definition().labels().getOrDefault(CLUSTER_LABEL, Constants.DEFAULT_CLUSTER_NAME));
    }

    /// Returns this member as the instance of one of its own services.
    ///
    /// @param cluster empty for the default one
    static Instance own(ServiceId service, InetSocketAddress address, String cluster) {
        var instance = new Instance();
        instance.setIp(address.getHostString());
        instance.setPort(address.getPort());
        instance.setClusterName(cluster.isEmpty() ? Constants.DEFAULT_CLUSTER_NAME : cluster);
        instance.setServiceName(service.groupedName());
        return instance;
    }

    private static String label(String name) {
        boolean isTaken = name.startsWith(ESCAPE)
                || List.of(CLUSTER_LABEL, WEIGHT_LABEL, ID_LABEL, HEALTH_LABEL).contains(name);
        return isTaken ? ESCAPE + name : name;
    }

    /// At least 1 unless it is 0, which means no calls.
    private static int weight(double weight) {
        return Math.clamp(Math.round(weight), weight > 0 ? 1 : 0, WEIGHT_MAX);
    }

    /// Clients of all protocols can set any label: one that is no weight must not keep the service
    /// from its subscribers.
    private static double weight(String label, int other) {
        try {
            double weight = Double.parseDouble(label);
            return Double.isFinite(weight) && weight >= 0 ? weight : other;
        } catch (NumberFormatException _) {
            return other;
        }
    }

    static InstanceState state(Instance instance) {
        if (!instance.isEnabled()) {
            return InstanceState.DOWN;
        }
        return instance.isHealthy() ? InstanceState.UP : InstanceState.STARTING;
    }

    /// Returns the health that a client has set, whatever the checks say.
    static boolean isReportedHealthy(ServiceInstance registered) {
        return switch (registered.state()) {
            case UP -> true;
            case STARTING -> false;
            case DRAINING, DOWN -> !registered.definition().labels().containsKey(HEALTH_LABEL);
        };
    }

    /// An instance for Nacos' clients, whatever the protocol that registered it. One that is
    /// draining is not enabled, so that clients call others.
    static Instance found(ServiceId service, ServiceInstance registered) {
        var definition = registered.definition();
        var labels = new HashMap<>(definition.labels());
        String cluster = Objects.requireNonNullElse(labels.remove(CLUSTER_LABEL), Constants.DEFAULT_CLUSTER_NAME);
        String weight = labels.remove(WEIGHT_LABEL);
        labels.remove(HEALTH_LABEL);
        var instance = new Instance();
        instance.setInstanceId(Objects.requireNonNullElse(
                labels.remove(ID_LABEL),
                registered.host() + "#" + definition.port() + "#" + cluster + "#" + service.groupedName()));
        instance.setIp(registered.host());
        instance.setPort(definition.port());
        instance.setWeight(weight == null ? definition.passingWeight() : weight(weight, definition.passingWeight()));
        instance.setHealthy(isReportedHealthy(registered) && registered.health() != Health.CRITICAL);
        instance.setEnabled(registered.state() == InstanceState.UP || registered.state() == InstanceState.STARTING);
        instance.setEphemeral(registered.lease() != 0 || registered.isOverdue());
        instance.setClusterName(cluster);
        instance.setServiceName(service.groupedName());
        labels.forEach((name, value) ->
                instance.addMetadata(name.startsWith(ESCAPE) ? name.substring(ESCAPE.length()) : name, value));
        return instance;
    }
}
