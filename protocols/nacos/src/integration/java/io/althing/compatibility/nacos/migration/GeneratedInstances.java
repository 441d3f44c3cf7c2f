package io.althing.compatibility.nacos.migration;

import static io.althing.compatibility.nacos.migration.NacosSide.INSTANCE;
import static io.althing.platform.differential.Differential.pick;

import io.althing.compatibility.HttpResults;
import io.althing.compatibility.nacos.migration.NacosSide.Call;
import io.althing.compatibility.nacos.migration.NacosSide.Name;
import io.althing.platform.differential.Boundaries;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Draws services and their instances. The name of a service begins with its kind, `ephemeral` or
/// `persistent`, because a service in Nacos cannot have instances of both kinds.
final class GeneratedInstances {
    static final List<String> CLUSTERS = List.of("DEFAULT", "east-1A", "7");

    private static final int SERVICES = 10;

    /// Ephemeral instances need no heartbeats during a test.
    private static final Map<String, String> TIMEOUTS =
            Map.of("preserved.heart.beat.timeout", "900000", "preserved.ip.delete.timeout", "900000");

    /// An address at which an instance can register.
    ///
    /// @param startsInNacos whether its application uses Nacos at first, and not the cluster
    record Place(Name service, String cluster, String host, int port, boolean startsInNacos) {
        boolean isEphemeral() {
            return service.name().startsWith("ephemeral");
        }

        private Call call(String method, Map<String, String> more) {
            Map<String, String> all = new TreeMap<>(more);
            all.putAll(Map.of("clusterName", cluster, "ip", host, "port", "" + port, "ephemeral", "" + isEphemeral()));
            return service.service(method, INSTANCE, all);
        }
    }

    private final Random random;
    private final Boundaries boundaries;
    private final List<Name> services = new ArrayList<>();
    private final List<Place> places = new ArrayList<>();
    private final Set<Place> registered = new HashSet<>();

    GeneratedInstances(Random random) {
        this.random = random;
        this.boundaries = new Boundaries(random);
        for (int i = 0; i < SERVICES; i++) {
            var service = new Name(
                    GeneratedFiles.TENANTS.get(i % GeneratedFiles.TENANTS.size()),
                    pick(random, "DEFAULT_GROUP", "DEFAULT_GROUP", "a.b:c-d_e", "g".repeat(128)),
                    (i % 2 == 0 ? "ephemeral" : "persistent")
                            + random.nextInt(1_000_000)
                            + pick(random, "", ":com.Shop:1.0:", "/a//b", "@a", "%2F+&=#", "é😀", "x".repeat(200)));
            services.add(service);
            for (int port : List.of(0, 1, 80, 8_080, 65_535)) {
                String cluster = CLUSTERS.get(random.nextInt(CLUSTERS.size()));
                String host = pick(random, "192.0.2.1", "192.0.2.2", "2001:db8::1", "[2001:db8::1]", "Host.invalid");
                places.add(new Place(service, cluster, host, port, random.nextBoolean()));
            }
        }
    }

    List<Name> services() {
        return services;
    }

    /// Returns the keys of the selected instances that are registered now.
    Set<String> keys(Predicate<Place> selected) {
        return registered.stream()
                .filter(selected)
                .map(each -> NacosSide.key(each.service(), each.cluster(), each.host(), each.port()))
                .collect(Collectors.toSet());
    }

    /// Registers, changes or deregisters most of the selected instances.
    List<Call> changes(Predicate<Place> selected) {
        List<Call> calls = new ArrayList<>();
        for (Place place : places.stream().filter(selected).toList()) {
            int choice = random.nextInt(5);
            if (choice == 0 && registered.remove(place)) {
                calls.add(place.call("DELETE", Map.of()));
            } else if (choice > 1) {
                registered.add(place);
                calls.add(place.call("POST", fields(place)));
            }
        }
        return calls;
    }

    /// Deregisters the selected instances.
    List<Call> removals(Predicate<Place> selected) {
        registered.removeIf(selected);
        return places.stream()
                .filter(selected)
                .map(each -> each.call("DELETE", Map.of()))
                .toList();
    }

    private Map<String, String> fields(Place place) {
        Map<String, String> metadata = new TreeMap<>(place.isEphemeral() ? TIMEOUTS : Map.of());
        for (int count = random.nextInt(4); count > 0; count--) {
            // The cluster uses labels that begin with `nacos.` for itself.
            String reserved = pick(random, "nacos.cluster", "nacos.weight", "nacos.unhealthy", "nacos.metadata.a");
            metadata.put(pick(random, "version", reserved, "k" + boundaries.text()), boundaries.text(200));
        }
        return Map.of(
                "weight",
                pick(random, "1", "0", "0.0001", "0.5", "2.5", "100", "9999.999", "10000"),
                "healthy",
                "" + (random.nextInt(3) > 0),
                "enabled",
                "" + (random.nextInt(3) > 0),
                "metadata",
                HttpResults.json(metadata));
    }
}
