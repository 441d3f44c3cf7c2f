package io.althing.agent.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.agent.node.proxy.ServiceNames;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.store.data.Limit;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Keeps one [HostsFile] for each namespace that has pods on this node. Thread-safe.
final class PodNames {
    @Limit(
            of = "Services of the type ExternalName that one node resolves for its pods",
            per = Limit.Per.CLUSTER,
            beyond = "further names do not resolve",
            unshared = "teams share the machines of nodes and agents")
    private static final int EXTERNAL_NAMES_MAX = 256;

    private static final Duration EXTERNAL_LIFE = Duration.ofSeconds(30);

    private record Namespace(HostsFile file, Map<String, String> hostnamesByUid) {}

    /// The addresses of an external name, as the machine's resolver has last returned them.
    private record External(List<InetAddress> addresses, long expiryNanos) {}

    private final Path directory;
    private final InetAddress nodeAddress;
    private final Runnable onResolved;
    private final Map<String, External> external = new ConcurrentHashMap<>();

    @GuardedBy("this")
    private final Map<String, Namespace> namespaces = new HashMap<>();

    @GuardedBy("this")
    private List<ServiceNames.Entry> entries = List.of();

    /// @param onResolved must cause a call of [#update]
    PodNames(Path directory, InetAddress nodeAddress, Runnable onResolved) {
        this.directory = directory;
        this.nodeAddress = nodeAddress;
        this.onResolved = onResolved;
    }

    synchronized Path add(JsonNode pod) throws IOException {
        String name = Metadata.namespace(pod);
        Namespace namespace = namespaces.get(name);
        if (namespace == null) {
            Files.createDirectories(directory);
            String ofMachine = "\n" + Files.readString(Path.of("/etc/hosts"), StandardCharsets.ISO_8859_1) + "\n";
            namespace = new Namespace(
                    new HostsFile(directory.resolve(name), ofMachine.getBytes(StandardCharsets.ISO_8859_1)),
                    new HashMap<>());
            namespaces.put(name, namespace);
        }
        namespace.hostnamesByUid.put(Metadata.uid(pod), ServiceNames.hostnameOf(pod));
        write(name, namespace);
        return namespace.file.path();
    }

    synchronized void remove(JsonNode pod) {
        String name = Metadata.namespace(pod);
        if (namespaces.get(name) instanceof Namespace namespace
                && namespace.hostnamesByUid.remove(Metadata.uid(pod)) != null
                && namespace.hostnamesByUid.isEmpty()) {
            namespaces.remove(name);
            var _ = namespace.file.path().toFile().delete();
        }
    }

    /// Writes the current names. It must also be called every few seconds, to renew external names.
    synchronized void update(List<ServiceNames.Entry> names, Collection<ObjectNode> services) throws IOException {
        List<ServiceNames.Entry> all = new ArrayList<>(names);
        Set<String> targets = new HashSet<>();
        for (ObjectNode service : services) {
            String target = service.at("/spec/externalName").asText().replaceFirst("\\.$", "");
            if (service.at("/spec/type").asText().equals("ExternalName") && targets.size() < EXTERNAL_NAMES_MAX) {
                targets.add(target);
                List<InetAddress> addresses = target.endsWith(".svc.cluster.local")
                        ? names.stream()
                                .filter(each ->
                                        target.equals(each.name() + "." + each.namespace() + ".svc.cluster.local"))
                                .map(ServiceNames.Entry::address)
                                .toList()
                        : resolve(target);
                addresses.forEach(each ->
                        all.add(new ServiceNames.Entry(Metadata.namespace(service), Metadata.name(service), each)));
            }
        }
        external.keySet().retainAll(targets);
        entries = all;
        for (Map.Entry<String, Namespace> each : namespaces.entrySet()) {
            write(each.getKey(), each.getValue());
        }
    }

    /// Returns the known addresses of a name, and looks it up in the background if they are old.
    private List<InetAddress> resolve(String name) {
        External known = external.getOrDefault(name, new External(List.of(), System.nanoTime()));
        if (known.expiryNanos - System.nanoTime() <= 0) {
            long expiryNanos = System.nanoTime() + EXTERNAL_LIFE.toNanos();
            external.put(name, new External(known.addresses, expiryNanos));
            Thread.ofPlatform().name("external-name").daemon().start(() -> {
                try {
                    external.replace(name, new External(List.of(InetAddress.getAllByName(name)), expiryNanos));
                    onResolved.run();
                } catch (UnknownHostException _) {
                    // Keep the last addresses. The resolver may be unreachable for a moment.
                }
            });
        }
        return known.addresses;
    }

    @GuardedBy("this")
    private void write(String name, Namespace namespace) throws IOException {
        Set<String> lines = new LinkedHashSet<>();
        Set<String> hostnames = new HashSet<>(namespace.hostnamesByUid.values());
        for (ServiceNames.Entry each : entries) {
            lines.add(each.lineIn(name));
            if (each.namespace().equals(name)) {
                hostnames.remove(each.name());
            }
        }
        // A host name with a dot could hide the name of a Service or of another machine.
        hostnames.stream()
                .filter(each -> !each.contains("."))
                .forEach(each -> lines.add(nodeAddress.getHostAddress() + " " + each));
        namespace.file.update(lines);
    }
}
