package io.althing.cli.migrate.compose;

import io.althing.cli.migrate.compose.Listener.Binding;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/// Builds the service that takes over the names, networks and ports of the replaced services.
final class AlthingService {
    static final String NAME = "althing";
    static final String VOLUME = "althing-data";

    private static final int CONSOLE_PORT = Listener.ETCD.usualPort;

    private final ServiceSelection selection;
    private final List<ComposeService> replaced;
    private final boolean isOnHost;
    private final Map<Listener, Set<Integer>> ports = new EnumMap<>(Listener.class);

    AlthingService(ServiceSelection selection) {
        this.selection = selection;
        replaced = selection.replaced();
        isOnHost = selection.networkMode().equals("host");
        for (ComposeService service : replaced) {
            for (Binding binding : selection.bindings(service)) {
                ports.computeIfAbsent(binding.listener(), _ -> new TreeSet<>()).add(binding.port());
            }
        }
        // `ctl` in the container connects to the usual port.
        ports.computeIfPresent(Listener.ETCD, (_, found) -> {
            found.add(CONSOLE_PORT);
            return found;
        });
    }

    MappingNode build(String image, List<InitialMount> data, Path folder) {
        List<String> command = command();
        List<Node> volumes = new ArrayList<>(List.of(Nodes.string(VOLUME + ":/var/lib/althing")));
        Set<String> targets = new HashSet<>();
        for (InitialMount each : data) {
            // The name of a loose file is its data id, so a repeated name gets a folder.
            String name = String.valueOf(each.path().getFileName()).replaceAll("[,=]", "_");
            String target = "/init/" + (targets.add(name) ? "" : volumes.size() + "/") + name;
            command.add("--init=" + each.scope() + target);
            volumes.add(readOnlyMount(each.relativeTo(folder), target));
        }
        Map<String, Node> keys = new LinkedHashMap<>();
        keys.put("image", Nodes.string(image));
        keys.put("command", Nodes.strings(command));
        replaced.stream()
                .flatMap(each -> Stream.ofNullable(each.get("restart")))
                .findFirst()
                .ifPresent(restart -> keys.put("restart", restart));
        if (replaced.stream().noneMatch(each -> each.texts("profiles").isEmpty())) {
            keys.put(
                    "profiles",
                    inOneLine(replaced.stream()
                            .flatMap(each -> each.texts("profiles").stream())
                            .distinct()
                            .toList()));
        }
        // Without a limit, the heap could grow to half of the machine's memory.
        keys.put("mem_limit", Nodes.plain("1g"));
        if (selection.networkMode().isEmpty()) {
            keys.put("networks", networks());
        } else {
            keys.put("network_mode", Nodes.string(selection.networkMode()));
        }
        List<Node> published = isOnHost ? List.of() : publishedPorts();
        if (!published.isEmpty()) {
            keys.put("ports", Nodes.sequence(published));
        }
        keys.put("volumes", Nodes.sequence(volumes));
        keys.put("healthcheck", healthCheck());
        return Nodes.mapping(keys);
    }

    /// Arguments that begin with a flag get the defaults of the image, which suit a container
    /// behind published ports. On the host's network, the member gets only what is needed.
    private List<String> command() {
        List<String> command = new ArrayList<>(isOnHost ? List.of("serve", "--listen=0.0.0.0") : List.of());
        if (!isOnHost && ports.getOrDefault(Listener.ETCD, Set.of()).size() > 1) {
            // The image adds no defaults to a command that names the URLs for etcd's clients.
            command.addAll(List.of("--listen=0.0.0.0", "--published-at=127.0.0.1"));
        }
        Set<String> protocols = ports.keySet().stream()
                .map(each -> each.protocol)
                .filter(each -> !each.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
        command.add("--protocols=" + String.join(",", protocols));
        if (isOnHost && !ports.containsKey(Listener.ETCD)) {
            // No replaced service had this port, so it is not opened to other machines.
            command.add("--listen-client-urls=http://127.0.0.1:" + CONSOLE_PORT);
        }
        for (Listener listener : Listener.values()) {
            Set<Integer> wanted = ports.getOrDefault(listener, Set.of());
            boolean isInTheWay = isOnHost || ports.values().stream().anyMatch(all -> all.contains(listener.usualPort));
            if (wanted.isEmpty()
                    ? protocols.contains(listener.protocol) && isInTheWay
                    : !wanted.equals(Set.of(listener.usualPort))) {
                command.add(wanted.stream()
                        .map(port -> listener.scheme + "://0.0.0.0:" + port)
                        .collect(Collectors.joining(",", "--" + listener.flag + "=", "")));
            }
        }
        // To prevent DNS rebinding, the member's HTTP ports refuse unknown names that could be public.
        String dotted = hostNames()
                .filter(name -> name.contains("."))
                .distinct()
                .map(name -> "+" + name)
                .collect(Collectors.joining(","));
        if (!dotted.isEmpty()) {
            command.add("--host-whitelist=" + dotted);
        }
        command.addAll(seataFlags());
        command.addAll(rocketMqFlags());
        return command;
    }

    /// Returns the names under which other services reach the replaced ones.
    private Stream<String> hostNames() {
        Stream<String> linked = selection.kept().stream()
                .flatMap(each -> each.texts("links").stream())
                .map(link -> link.split(":", 2))
                .filter(parts -> selection.replacedNames().contains(parts[0]))
                .map(parts -> parts[parts.length - 1]);
        Stream<String> aliases = replaced.stream()
                .flatMap(each -> each.networks().values().stream().flatMap(options -> namesOf(each, options)));
        return Stream.concat(aliases, linked);
    }

    /// Returns the names of a service on the network with these options.
    private static Stream<String> namesOf(ComposeService service, Map<String, Node> options) {
        List<String> names = new ArrayList<>(List.of(service.name()));
        Stream.of("container_name", "hostname").forEach(key -> names.add(service.text(service.get(key))));
        Nodes.items(options.get("aliases")).forEach(alias -> names.add(service.text(alias)));
        return names.stream().filter(name -> !name.isEmpty());
    }

    private List<String> seataFlags() {
        List<String> flags = new ArrayList<>();
        for (ComposeService seata :
                selection.of(Middleware.SEATA).stream().limit(1).toList()) {
            String registry = Middleware.seataRegistry(seata);
            // Nacos' protocol answers for Seata without a registration, in any namespace and group.
            if (!List.of("file", "nacos").contains(registry)) {
                flags.add("--seata-registries=" + registry);
            }
            advertisedHost(seata, "SEATA_IP")
                    .ifPresent(host -> flags.add("--advertise=seata@" + host + ":"
                            + selection.bindings(seata).getFirst().port()));
        }
        return flags;
    }

    private List<String> rocketMqFlags() {
        List<ComposeService> services = selection.of(Middleware.ROCKETMQ);
        List<String> flags = new ArrayList<>();
        // RocketMQ creates topics unless that is turned off.
        if (!services.isEmpty()) {
            boolean createsTopics = services.stream()
                    .flatMap(each -> each.setting("autoCreateTopicEnable").stream())
                    .noneMatch("false"::equals);
            flags.add("--rocketmq-create-topics=" + createsTopics);
        }
        services.stream()
                .flatMap(each -> advertisedHost(each, "brokerIP1").stream()
                        .map(host -> "--advertise=rocketmq-classic@" + host + ":" + Middleware.brokerPort(each)))
                .findFirst()
                .or(this::brokerOnHost)
                .ifPresent(flags::add);
        return flags;
    }

    /// RocketMQ's classic clients do not say which address they have dialled. So the member must be
    /// told if the host has its port under another number.
    private Optional<String> brokerOnHost() {
        Set<Integer> classic = isOnHost ? Set.of() : ports.getOrDefault(Listener.ROCKETMQ_CLASSIC, Set.of());
        List<Port> published = selection.of(Middleware.ROCKETMQ).stream()
                .flatMap(each -> each.ports("ports").stream())
                .filter(port ->
                        port.published().matches("\\d+") && classic.stream().anyMatch(port::reaches))
                .toList();
        return published.stream()
                .filter(port -> !port.published().equals(port.target()))
                .findFirst()
                .map(port -> "--published-at=127.0.0.1,rocketmq-classic@127.0.0.1:" + port.published());
    }

    /// Returns the host that a service was told to advertise, unless the member does better without
    /// it. A loopback address is of no use to other containers.
    private Optional<String> advertisedHost(ComposeService service, String setting) {
        return service.setting(setting)
                .filter(host -> host.matches("[\\w.-]+") && !host.matches("localhost|127\\..*|0\\.0\\.0\\.0"))
                .filter(host -> isOnHost || !isOfContainer(service, host));
    }

    /// Returns whether an address is one that Docker assigns to containers, or one of the service.
    static boolean isOfContainer(ComposeService service, String address) {
        return address.matches("172\\.(1[7-9]|2\\d|3[01])\\..*")
                || service.networks().values().stream()
                        .anyMatch(options ->
                                service.text(options.get("ipv4_address")).equals(address));
    }

    private Node networks() {
        Map<String, Set<String>> aliases = new LinkedHashMap<>();
        Map<String, Map<String, Node>> networks = new LinkedHashMap<>();
        for (ComposeService service : replaced) {
            service.networks().forEach((network, options) -> {
                Set<String> names = aliases.computeIfAbsent(network, _ -> new LinkedHashSet<>());
                namesOf(service, options).forEach(names::add);
                Map<String, Node> taken = networks.computeIfAbsent(network, _ -> new LinkedHashMap<>());
                taken.put("aliases", Nodes.strings(names));
                for (String key : FixedAddress.KEYS) {
                    Node address = options.get(key);
                    if (address != null) {
                        taken.putIfAbsent(key, address);
                    }
                }
            });
        }
        Map<String, Node> nodes = new LinkedHashMap<>();
        networks.forEach((network, options) -> nodes.put(network, Nodes.mapping(options)));
        return Nodes.mapping(nodes);
    }

    private List<Node> publishedPorts() {
        Map<String, Node> published = new LinkedHashMap<>();
        for (ComposeService service : replaced) {
            service.ports("ports").stream()
                    .filter(port -> selection.serves(service, port))
                    .forEach(port -> published.putIfAbsent(port.meaning(), port.node()));
        }
        if (addsConsolePort()) {
            published.put("console", Nodes.string("127.0.0.1:" + CONSOLE_PORT + ":" + CONSOLE_PORT));
        }
        return List.copyOf(published.values());
    }

    /// Returns whether no service of the original has the port of the console on the host.
    boolean addsConsolePort() {
        return Stream.concat(replaced.stream(), selection.kept().stream())
                .flatMap(each -> each.ports("ports").stream())
                .noneMatch(port -> port.occupies(CONSOLE_PORT));
    }

    /// With the long syntax, Docker reports a missing source, and does not create an empty folder.
    private static Node readOnlyMount(String source, String target) {
        Map<String, Node> keys = new LinkedHashMap<>();
        keys.put("type", Nodes.plain("bind"));
        keys.put("source", Nodes.string(source));
        keys.put("target", Nodes.string(target));
        keys.put("read_only", Nodes.plain("true"));
        return Nodes.mapping(keys);
    }

    private static Node healthCheck() {
        Map<String, Node> keys = new LinkedHashMap<>();
        keys.put("test", inOneLine(List.of("CMD", "/opt/althing/healthcheck", "readyz")));
        keys.put("interval", Nodes.plain("2s"));
        keys.put("timeout", Nodes.plain("5s"));
        keys.put("start_period", Nodes.plain("120s"));
        return Nodes.mapping(keys);
    }

    private static Node inOneLine(Collection<String> values) {
        SequenceNode sequence = Nodes.strings(values);
        sequence.setFlowStyle(FlowStyle.FLOW);
        return sequence;
    }
}
