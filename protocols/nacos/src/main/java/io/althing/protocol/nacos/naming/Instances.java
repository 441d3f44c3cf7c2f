package io.althing.protocol.nacos.naming;

import com.alibaba.nacos.api.common.Constants;
import com.alibaba.nacos.api.naming.pojo.Instance;
import io.althing.feature.registry.service.SharedNodes;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.model.Adjustment;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.platform.endpoint.ServerAddress;
import io.netty.util.NetUtil;
import java.time.Duration;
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
/// Nacos' metadata are stored as labels in the registry. Properties for which the registry has no
/// field are stored in reserved labels.
final class Instances {
    /// The prefix of the registry node that holds all Nacos instances of one service. With one node
    /// for each service, a client needs only the permission for the service.
    private static final String NODE = SharedNodes.NACOS_PREFIX;

    private static final String CLUSTER_LABEL = "nacos.cluster";

    /// The label that stores the exact weight. It is set only if the registry's whole-number weight
    /// differs.
    private static final String WEIGHT_LABEL = Adjustment.EXACT_WEIGHT;

    /// The label that stores the instance id. It is set only if the client has chosen an id.
    private static final String ID_LABEL = "nacos.id";

    /// The label that marks an instance as unhealthy. The state of the instance shows this too, but
    /// not while the instance is disabled.
    private static final String HEALTH_LABEL = "nacos.unhealthy";

    /// The prefix that escapes metadata names which would otherwise be mistaken for one of the
    /// reserved labels.
    private static final String ESCAPE = "nacos.metadata.";

    /// The interval and the timeout of the probes of a persistent instance.
    private static final Duration PROBE_TIME = Duration.ofSeconds(3);

    private static final int WEIGHT_MAX = 0xFFFF;
    private static final Pattern CLUSTER_NAME = Pattern.compile("[0-9A-Za-z_-]{1,64}");

    private Instances() {}

    static String node(ServiceId service) {
        return NODE + service.registryName();
    }

    /// Returns the id of an instance in the registry, which is built from its address and cluster.
    ///
    /// @throws IllegalArgumentException if the instance has no address
    static InstanceId id(ServiceId service, Instance instance) {
        String ip = Objects.requireNonNullElse(instance.getIp(), "");
        if (ip.isBlank()) {
            throw new IllegalArgumentException("an instance needs an IP address or host name");
        }
        String address = ip + ":" + instance.getPort();
        String cluster = cluster(instance);
        // After a colon, a numeric cluster name would be mistaken for the port of a longer IPv6 address.
        String separator = cluster.chars().allMatch(Character::isDigit) ? "#" : ":";
        return new InstanceId(
                node(service),
                cluster.equals(Constants.DEFAULT_CLUSTER_NAME) ? address : address + separator + cluster);
    }

    /// Returns the validated cluster name of an instance. Its characters are restricted, because
    /// clients separate cluster names with commas.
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

    /// Returns the operation that registers an instance. The lease of a persistent instance is 0.
    static RegistryOperation put(ServiceId service, Instance instance, long lease) {
        return new RegistryOperation.PutInstance(
                registered(service, instance), state(instance), lease, RegistryOperation.ANY);
    }

    /// Returns the TCP check of a persistent instance. As in Nacos, the third failure counts.
    static Check portCheck(ServiceId service, Instance instance) {
        InstanceId id = id(service, instance);
        String target = NetUtil.toSocketAddressString(instance.getIp(), instance.getPort());
        var definition = new CheckDefinition(
                CheckKind.TCP, target, new TreeMap<>(), PROBE_TIME, PROBE_TIME, 1, 3, 3, Duration.ZERO, "");
        Health health = instance.isHealthy() ? Health.PASSING : Health.CRITICAL;
        return new Check(new CheckId(id.node(), id.name()), "TCP " + target, id.name(), health, "", "", definition);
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

    /// Returns the weight and the metadata of an update as an operator's adjustment, which stays
    /// when the client registers the instance again.
    static Adjustment adjustment(InstanceUpdate update) {
        SortedMap<String, String> labels = new TreeMap<>();
        update.metadata().forEach((name, value) -> labels.put(label(name), value));
        Double weight = update.weight();
        if (weight != null && weight(weight) != weight) {
            labels.put(WEIGHT_LABEL, Double.toString(weight));
        }
        return new Adjustment(weight == null ? null : weight(weight), labels, List.of());
    }

    /// Returns a copy of the instance with the health that its client reports.
    static io.althing.feature.registry.state.model.Instance withHealth(
            io.althing.feature.registry.state.model.Instance before, boolean isHealthy) {
        SortedMap<String, String> labels = new TreeMap<>(before.labels());
        // Set the health label only on Nacos instances. The owners of other instances do not update it when they
        // change the state, so it would become wrong.
        if (before.id().node().startsWith(NODE)) {
            labels.compute(HEALTH_LABEL, (_, _) -> isHealthy ? null : "true");
        }
        return new io.althing.feature.registry.state.model.Instance(
                before.id(),
                before.service(),
                before.address(),
                before.port(),
                before.tags(),
                labels,
                before.taggedAddresses(),
                before.passingWeight(),
                before.warningWeight(),
                before.isTagOverrideEnabled());
    }

    /// Returns whether a registered instance is in the same Nacos cluster as `address`.
    static boolean isInClusterOf(ServiceInstance registered, Instance address) {
        return cluster(address)
                .equals(registered.definition().labels().getOrDefault(CLUSTER_LABEL, Constants.DEFAULT_CLUSTER_NAME));
    }

    /// Returns an instance that represents this member, for a service that the member itself
    /// provides.
    ///
    /// @param cluster the Nacos cluster that the client has asked for. Clients from 2.4 on ask for none,
    ///     and filter the instances themselves. They get the cluster to which Seata maps by default
    static Instance own(ServiceId service, ServerAddress address, String cluster) {
        var instance = new Instance();
        instance.setIp(address.host());
        instance.setPort(address.port());
        instance.setClusterName(cluster.isEmpty() ? "default" : cluster);
        instance.setServiceName(service.groupedName());
        return instance;
    }

    private static String label(String name) {
        boolean isTaken = name.startsWith(ESCAPE)
                || List.of(CLUSTER_LABEL, WEIGHT_LABEL, ID_LABEL, HEALTH_LABEL).contains(name);
        return isTaken ? ESCAPE + name : name;
    }

    /// Rounds a Nacos weight to the registry's whole-number weight. A positive weight becomes at
    /// least 1, because 0 means that the instance gets no calls.
    private static int weight(double weight) {
        return Math.clamp(Math.round(weight), weight > 0 ? 1 : 0, WEIGHT_MAX);
    }

    /// Parses the weight label, or returns `other` if the label is not a valid weight. Clients of
    /// all protocols can set any label, and a bad label must not make the service unreadable for
    /// its subscribers.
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

    /// Returns the health that the client has reported, regardless of health checks.
    static boolean isReportedHealthy(ServiceInstance registered) {
        return switch (registered.state()) {
            case UP -> true;
            case STARTING -> false;
            case DRAINING, DOWN -> !registered.definition().labels().containsKey(HEALTH_LABEL);
        };
    }

    /// Converts an instance of the registry for Nacos' clients, whichever protocol registered it. A
    /// draining instance is reported as disabled, so that clients call other instances.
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
