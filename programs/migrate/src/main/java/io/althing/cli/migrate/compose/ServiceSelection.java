package io.althing.cli.migrate.compose;

import io.althing.cli.migrate.compose.Listener.Binding;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Decides which services Althing replaces, and why each other service stays.
///
/// The services of one system, such as RocketMQ's name server and broker, go or stay together.
final class ServiceSelection {
    static final String NOT_MIDDLEWARE = "not a system that Althing replaces";

    private final List<ComposeService> services;
    private final Map<Middleware, List<ComposeService>> replaced = new EnumMap<>(Middleware.class);
    private final Map<String, String> reasons = new HashMap<>();

    /// What the user has asked for.
    ///
    /// @param kept the names of services that stay in any case
    /// @param declared the systems of services whose images do not tell them
    record Choices(boolean replacesRedis, Set<String> kept, Map<String, Middleware> declared) {}

    ServiceSelection(List<ComposeService> services, Choices choices) {
        this.services = services;
        services.forEach(each -> classify(each, choices));
        for (Middleware system : Middleware.values()) {
            for (ComposeService each : of(system)) {
                obstacle(system, each, choices).ifPresent(reason -> keep(system, each, reason));
            }
        }
        keepOtherNetworkModes();
        keepWhatCannotShareContainer();
        for (ComposeService each : of(Middleware.SEATA)) {
            String registry = Middleware.seataRegistry(each);
            if (!registry.equals("file")
                    && registry(registry).filter(replaced::containsKey).isEmpty()) {
                keep(
                        Middleware.SEATA,
                        each,
                        "its clients find it in a registry that Althing does not replace here: " + registry);
            }
        }
    }

    private static Optional<Middleware> registry(String seataType) {
        return Optional.ofNullable(Map.of(
                        "nacos", Middleware.NACOS,
                        "consul", Middleware.CONSUL,
                        "zk", Middleware.ZOOKEEPER,
                        "etcd3", Middleware.ETCD)
                .get(seataType));
    }

    private void classify(ComposeService service, Choices choices) {
        Middleware declared = choices.declared().get(service.name());
        Middleware system = declared != null ? declared : Middleware.of(service).orElse(null);
        if (system == null) {
            reasons.put(service.name(), describeUnknown(service));
        } else if (declared == null && Middleware.runsClient(service)) {
            reasons.put(service.name(), "it runs a client of " + system.title + ", not a server");
        } else if (system == Middleware.REDIS && choices.kept().contains(service.name())) {
            // Unlike the services of other systems, two services of Redis are usually independent.
            reasons.put(service.name(), "--keep names it");
        } else {
            replaced.computeIfAbsent(system, _ -> new ArrayList<>()).add(service);
        }
    }

    private static String describeUnknown(ComposeService service) {
        if (service.extendsOtherFile() && service.image().isEmpty()) {
            return "its image is in another file; convert the output of `docker compose config` instead";
        }
        if (service.image().isEmpty() && service.get("image") != null) {
            return "the variable for its image is not set; set it in the environment or in .env";
        }
        return Arrays.stream(Middleware.values())
                .filter(system -> service.declares(system.typicalPort))
                .findFirst()
                .map(system -> "its image is unknown, but it has port " + system.typicalPort + "; if it is "
                        + system.title + ", pass --as " + service.name() + "=" + system.word())
                .orElse(NOT_MIDDLEWARE);
    }

    private Optional<String> obstacle(Middleware system, ComposeService service, Choices choices) {
        if (choices.kept().contains(service.name())) {
            return Optional.of("--keep names it");
        }
        if (system == Middleware.REDIS
                && !choices.replacesRedis()
                && !choices.declared().containsKey(service.name())) {
            return Optional.of("Althing has no streams and evicts nothing, and this command cannot know how Redis is"
                    + " used; if it holds only locks, sessions, tokens and small caches, pass --redis");
        }
        if (service.extendsOtherFile()) {
            return Optional.of("it extends a service of another file; convert the output of `docker compose config`");
        }
        if (!List.of("", "host", "bridge").contains(service.networkMode())) {
            return Optional.of("it has the network mode " + service.networkMode());
        }
        for (ComposeService other : services) {
            boolean sharesVolumes = other.texts("volumes_from").stream()
                    .anyMatch(each -> each.split(":", -1)[0].equals(service.name()));
            if ((sharesVolumes || other.extended().contains(service.name()))
                    && !of(system).contains(other)) {
                return Optional.of(other.name() + (sharesVolumes ? " uses its volumes" : " extends it"));
            }
        }
        return system.obstacle(service)
                .or(() -> system == Middleware.REDIS && of(system).size() > 1
                        ? Optional.of("the keys of several Redis servers would mix; name all but one with --keep")
                        : Optional.empty());
    }

    /// One container has one network mode. The mode with the most services wins.
    private void keepOtherNetworkModes() {
        List<String> modes =
                replaced().stream().map(ComposeService::networkMode).toList();
        String chosen = modes.stream()
                .max((one, other) -> Collections.frequency(modes, one) - Collections.frequency(modes, other))
                .orElse("");
        for (Middleware system : Middleware.values()) {
            of(system).stream()
                    .filter(each -> !each.networkMode().equals(chosen))
                    .forEach(each -> keep(system, each, "its network mode differs from that of the replaced services"));
        }
    }

    /// One container has each port once, and one fixed address on each network.
    private void keepWhatCannotShareContainer() {
        Map<Integer, Middleware> ports = new HashMap<>(Map.of(Listener.ETCD.usualPort, Middleware.ETCD));
        for (Middleware system : Middleware.values()) {
            for (ComposeService service : of(system)) {
                for (Binding binding : system.bindings(service)) {
                    Middleware owner = ports.putIfAbsent(binding.port(), system);
                    if (owner != null && owner != system) {
                        keep(system, service, "Althing needs its port " + binding.port() + " for " + owner.title);
                    }
                }
            }
        }
        // A system that stays may itself use an address, or give up the one that Althing would take.
        int count;
        do {
            count = replaced.size();
            keepFirstWithNeededAddress();
        } while (replaced.size() < count);
    }

    private void keepFirstWithNeededAddress() {
        for (FixedAddress lost : FixedAddress.lostOf(replaced())) {
            for (ComposeService user : kept()) {
                if (user.mentions(lost.address())) {
                    String reason = user.name() + " uses its address " + lost.address()
                            + ", and Althing can have only one address on the network " + lost.network();
                    keep(systemOf(lost.service()), lost.service(), reason);
                    return;
                }
            }
        }
    }

    private void keep(Middleware system, ComposeService service, String reason) {
        of(system).forEach(each -> reasons.put(each.name(), "it belongs with " + service.name() + ", which stays"));
        replaced.remove(system);
        reasons.put(service.name(), reason);
    }

    /// Returns the replaced services of a system.
    List<ComposeService> of(Middleware system) {
        return replaced.getOrDefault(system, List.of());
    }

    Set<Middleware> systems() {
        return replaced.keySet();
    }

    Middleware systemOf(ComposeService service) {
        return systems().stream()
                .filter(each -> of(each).contains(service))
                .findFirst()
                .orElseThrow();
    }

    /// Returns the replaced services, in the order of the file.
    List<ComposeService> replaced() {
        return services.stream()
                .filter(each -> !reasons.containsKey(each.name()))
                .toList();
    }

    Set<String> replacedNames() {
        return replaced().stream().map(ComposeService::name).collect(Collectors.toSet());
    }

    List<ComposeService> kept() {
        return services.stream()
                .filter(each -> reasons.containsKey(each.name()))
                .toList();
    }

    /// Returns why each service stays, by name and in the order of the file.
    Map<String, String> reasons() {
        Map<String, String> ordered = new LinkedHashMap<>();
        kept().forEach(each -> ordered.put(each.name(), reasons.getOrDefault(each.name(), NOT_MIDDLEWARE)));
        return ordered;
    }

    String networkMode() {
        return replaced().getFirst().networkMode();
    }

    List<Binding> bindings(ComposeService service) {
        return systemOf(service).bindings(service);
    }

    /// Returns whether the member serves an entry of a replaced service's ports. An entry whose
    /// variable is not set may mean any port, so it counts as served.
    boolean serves(ComposeService service, Port port) {
        return port.target().isEmpty()
                || of(systemOf(service)).stream()
                        .flatMap(each -> bindings(each).stream())
                        .anyMatch(binding -> port.reaches(binding.port()));
    }
}
