package io.althing.cli.migrate.services;

import static io.althing.cli.migrate.JsonServer.field;
import static io.althing.cli.migrate.JsonServer.text;
import static io.althing.cli.migrate.JsonServer.texts;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.api.v1.InstanceHealth;
import io.althing.cli.migrate.nacos.NacosApi;
import io.althing.cli.migrate.nacos.NacosApi.Service;
import io.althing.cli.migrate.services.Registration.Description;
import io.althing.cli.migrate.services.Registration.Endpoint;
import io.althing.cli.migrate.services.Registration.Role;
import io.althing.format.json.JsonTrees;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The naming service of a running Nacos.
///
/// The migration registers copies of the cluster's instances in Nacos, and keeps the ephemeral ones
/// alive with heartbeats over HTTP. Over gRPC they would end with the connection, so a restart of
/// the migration's process would remove them all.
///
/// A service in Nacos is either ephemeral or persistent, so some copies must be persistent. Nacos
/// checks their health itself, and so overwrites the health that the migration has set. Such a copy
/// is therefore disabled while its original is unhealthy.
final class NacosRegistry implements BridgedRegistry {
    private static final String EPHEMERAL = "ephemeral";
    private static final String PERSISTENT = "persistent";

    private final NacosApi api;
    private final BridgeScope scope;
    private final List<String> givenNamespaces;
    private Set<String> expected = Set.of();

    /// The instances of the last read, by their services.
    private Map<String, List<Registration>> known = Map.of();

    NacosRegistry(NacosApi api, BridgeScope scope, List<String> namespaces) {
        this.api = api;
        this.scope = scope;
        this.givenNamespaces = namespaces;
    }

    @Override
    public void expect(Set<String> services) {
        expected = services;
    }

    @Override
    public List<Registration> read(BiConsumer<String, String> omissions) throws IOException {
        List<Registration> all = api.withFailover(() -> {
            Map<Service, Integer> counts = new HashMap<>();
            for (String namespace : namespaces()) {
                api.services(namespace).forEach((service, count) -> {
                    if (count > 0 && scope.includes(service.inCluster())) {
                        counts.put(service, count);
                    }
                });
                BridgeScope.requireFew(counts.size());
            }
            return BridgeScope.readAll(counts.entrySet(), each -> instances(each.getKey(), each.getValue(), omissions));
        });
        known = all.stream()
                .collect(Collectors.groupingBy(each -> each.endpoint().service()));
        return all;
    }

    /// Nacos lists only the namespaces that an operator has created, but clients can use others.
    private Set<String> namespaces() throws IOException {
        Set<String> all = new TreeSet<>(givenNamespaces);
        api.namespaces().forEach(each -> all.add(each.id()));
        Stream.concat(expected.stream(), known.keySet().stream())
                .forEach(service -> all.add(Service.of(service).namespace()));
        all.remove("");
        all.add("public");
        return all;
    }

    /// Reads the clusters that the service had, and asks for its clusters only if some of its
    /// `count` instances are missing.
    private List<Registration> instances(Service service, int count, BiConsumer<String, String> omissions)
            throws IOException {
        Set<String> clusters = known.getOrDefault(service.inCluster(), List.of()).stream()
                .map(each -> each.endpoint().cluster())
                .collect(Collectors.toSet());
        List<JsonNode> listed = api.instances(service, clusters);
        if (listed.size() != count) {
            listed = api.instances(service, NacosApi.clusters(api.details(service)));
        }
        return listed.stream()
                .flatMap(each -> instance(service, each, omissions).stream())
                .toList();
    }

    private static Map<String, String> address(Endpoint endpoint, Map<String, String> more) {
        Map<String, String> all = new TreeMap<>(more);
        all.putAll(Map.of("clusterName", endpoint.cluster(), "ip", endpoint.host(), "port", "" + endpoint.port()));
        return all;
    }

    private void change(String method, Endpoint endpoint, Map<String, String> fields) throws IOException {
        api.change(method, Service.of(endpoint.service()), address(endpoint, fields));
    }

    private Optional<Registration> instance(Service service, JsonNode listed, BiConsumer<String, String> omissions) {
        var endpoint = new Endpoint(
                service.inCluster(),
                text(listed, "ip"),
                (int) NacosServices.weight(text(listed, "port"), 0),
                text(listed, "clusterName"));
        Map<String, String> metadata = texts(field(listed, "metadata"));
        String mark = metadata.get(BridgeScope.MARK);
        if (mark != null && !mark.equals(scope.mark())) {
            omissions.accept(BridgeScope.OTHER_COPIES, endpoint.toString());
            return Optional.empty();
        }
        boolean isEphemeral = text(listed, EPHEMERAL).equals("true");
        boolean isHealthy = text(listed, "healthy").equals("true");
        boolean isEnabled = text(listed, "enabled").equals("true");
        Role role = isEphemeral ? Role.OWN : Role.PERSISTENT;
        if (mark != null && isEphemeral) {
            role = keepMillis().equals(metadata.get(NacosServices.DELETE_TIMEOUT)) ? Role.COPY : Role.STALE_COPY;
        } else if (mark != null) {
            role = Role.COPY;
            isHealthy = !metadata.containsKey(NacosServices.UNHEALTHY);
            isEnabled = isEnabled || "enabled".equals(metadata.get(NacosServices.UNHEALTHY));
        }
        double weight = NacosServices.weight(text(listed, "weight"), 1);
        return Optional.of(new Registration(
                endpoint,
                NacosServices.description(metadata, weight, isHealthy, isEnabled),
                role,
                NacosServices.copyId(endpoint, scope),
                isEphemeral ? EPHEMERAL : PERSISTENT));
    }

    private String keepMillis() {
        return Long.toString(scope.keep().toMillis());
    }

    /// Reads again what is registered at an endpoint. A copy shares its entry with an application
    /// that registers the same address over HTTP, and Nacos has no conditional writes.
    private List<Registration> current(Endpoint endpoint) throws IOException {
        Service service = Service.of(endpoint.service());
        return api.instances(service, List.of(endpoint.cluster())).stream()
                .flatMap(each -> instance(service, each, (_, _) -> {}).stream())
                .filter(each -> each.endpoint().equals(endpoint))
                .toList();
    }

    /// A copy has the kind of its service, or the kind of its original if the service is new.
    private boolean needsPersistentCopy(Registration original) {
        List<String> kinds = known.getOrDefault(original.endpoint().service(), List.of()).stream()
                .map(Registration::location)
                .distinct()
                .toList();
        return kinds.size() == 1 ? kinds.contains(PERSISTENT) : original.role() == Role.PERSISTENT;
    }

    @Override
    public void put(Registration original, @Nullable Registration copy) throws IOException {
        if (!current(original.endpoint()).stream().allMatch(Registration::isCopy)) {
            return;
        }
        Description description = original.description();
        boolean isPersistent = copy == null ? needsPersistentCopy(original) : isPersistent(copy);
        boolean isHealthy = description.health() == InstanceHealth.PASSING;
        Map<String, String> metadata = new TreeMap<>(description.metadata());
        metadata.put(BridgeScope.MARK, scope.mark());
        if (!isPersistent) {
            metadata.put(NacosServices.BEAT_INTERVAL, Long.toString(scope.keep().toMillis() / 4));
            metadata.put(NacosServices.BEAT_TIMEOUT, keepMillis());
            metadata.put(NacosServices.DELETE_TIMEOUT, keepMillis());
        } else if (!isHealthy) {
            metadata.put(NacosServices.UNHEALTHY, description.isEnabled() ? "enabled" : "disabled");
        }
        change(
                "POST",
                original.endpoint(),
                Map.of(
                        "weight", Double.toString(description.weight()),
                        "healthy", Boolean.toString(isHealthy),
                        "enabled", Boolean.toString(isPersistent ? description.getsCalls() : description.isEnabled()),
                        "ephemeral", Boolean.toString(!isPersistent),
                        "metadata", JsonTrees.write(metadata)));
    }

    private static boolean isPersistent(Registration copy) {
        return copy.location().equals(PERSISTENT);
    }

    @Override
    public boolean renew(Registration copy) throws IOException {
        // A heartbeat would make an unhealthy copy healthy.
        return isPersistent(copy)
                || copy.description().health() == InstanceHealth.PASSING
                        && api.beat(Service.of(copy.endpoint().service()), address(copy.endpoint(), Map.of()));
    }

    @Override
    public void remove(Registration copy) throws IOException {
        if (current(copy.endpoint()).stream().anyMatch(Registration::isCopy)) {
            change("DELETE", copy.endpoint(), Map.of(EPHEMERAL, Boolean.toString(!isPersistent(copy))));
        }
    }

    @Override
    public void close() {
        api.close();
    }
}
