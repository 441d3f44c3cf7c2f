package io.althing.agent.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.agent.node.proxy.ServiceNames;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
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

/// Keeps one [HostsFile] for each pod of this node. Thread-safe.
final class PodNames {
    @Limit(
            of = "Services of the type ExternalName that one node resolves for its pods",
            per = Limit.Per.CLUSTER,
            beyond = "further names do not resolve",
            unshared = "teams share the machines of nodes and agents")
    private static final int EXTERNAL_NAMES_MAX = 256;

    private static final Duration EXTERNAL_LIFE = Duration.ofSeconds(30);

    private record Pod(HostsFile file, String namespace, String hostname, String subdomain, InetAddress address) {}

    /// The addresses of an external name, as the machine's resolver has last returned them.
    private record External(List<InetAddress> addresses, long expiryNanos) {}

    final NamespaceTeams teams;
    private final Path directory;
    private final InetAddress nodeAddress;
    private final Runnable onResolved;
    private final Map<String, External> external = new ConcurrentHashMap<>();

    @GuardedBy("this")
    private final Map<String, Pod> podsByUid = new HashMap<>();

    @GuardedBy("this")
    private List<ServiceNames.Entry> entries = List.of();

    /// @param directory contains the directories of the pods
    /// @param onResolved must cause a call of [#update]
    PodNames(Path directory, InetAddress nodeAddress, NamespaceTeams teams, Runnable onResolved) {
        this.teams = teams;
        this.directory = directory;
        this.nodeAddress = nodeAddress;
        this.onResolved = onResolved;
    }

    synchronized Path add(JsonNode pod, InetAddress address) throws IOException {
        String start = address.equals(nodeAddress)
                ? "\n" + Files.readString(Path.of("/etc/hosts"), StandardCharsets.ISO_8859_1) + "\n"
                : "# Kubernetes-managed hosts file.\n127.0.0.1 localhost\n::1 localhost\n";
        for (JsonNode alias : pod.at("/spec/hostAliases")) {
            start += alias.path("ip").asText() + "\t" + String.join("\t", ObjectJson.texts(alias.path("hostnames")))
                    + "\n";
        }
        Path file =
                Files.createDirectories(directory.resolve(Metadata.uid(pod))).resolve("hosts");
        var added = new Pod(
                new HostsFile(file, start.getBytes(StandardCharsets.ISO_8859_1)),
                Metadata.namespace(pod),
                ServiceNames.hostnameOf(pod),
                pod.at("/spec/subdomain").asText(),
                address);
        podsByUid.put(Metadata.uid(pod), added);
        write(added);
        return file;
    }

    synchronized void remove(JsonNode pod) {
        podsByUid.remove(Metadata.uid(pod));
    }

    /// Writes the current names, and returns them together with the external names. It must also be
    /// called every few seconds, to renew external names.
    synchronized List<ServiceNames.Entry> update(List<ServiceNames.Entry> names, Collection<ObjectNode> services)
            throws IOException {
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
                                .filter(each -> !teams.areApart(Metadata.namespace(service), each.namespace()))
                                .map(ServiceNames.Entry::address)
                                .toList()
                        : resolve(target);
                addresses.forEach(each ->
                        all.add(new ServiceNames.Entry(Metadata.namespace(service), Metadata.name(service), each)));
            }
        }
        external.keySet().retainAll(targets);
        entries = all;
        for (Pod each : podsByUid.values()) {
            write(each);
        }
        return all;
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
    private void write(Pod pod) throws IOException {
        var lines = new LinkedHashSet<String>();
        var own = new ServiceNames.Entry(pod.namespace, pod.hostname + "." + pod.subdomain, pod.address);
        boolean isProcess = pod.address.equals(nodeAddress);
        boolean isServiceName = false;
        // A pod with an address of its own finds Services through DNS.
        for (ServiceNames.Entry each : isProcess ? entries : List.<ServiceNames.Entry>of()) {
            boolean isNear = each.namespace().equals(pod.namespace);
            if (isNear && each.name().equals(own.name())) {
                // A plain process has its declared ports only at its alias.
                own = each;
            } else if (!teams.areApart(pod.namespace, each.namespace())) {
                // The pods of a namespace share these strings.
                lines.add(each.lineIn(pod.namespace).intern());
                isServiceName |= isNear && each.name().equals(pod.hostname);
            }
        }
        // The first name in the line is the one that `hostname -f` prints.
        String start = pod.subdomain.isEmpty() ? pod.address.getHostAddress() : own.lineIn(pod.namespace);
        if (!isServiceName) {
            lines.addFirst(start + " " + pod.hostname);
        } else if (!pod.subdomain.isEmpty()) {
            lines.addFirst(start);
        }
        pod.file.update(lines);
    }
}
