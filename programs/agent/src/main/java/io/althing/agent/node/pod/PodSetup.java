package io.althing.agent.node.pod;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.agent.node.api.NodeEvent;
import io.althing.agent.node.api.Wakeups;
import io.althing.agent.node.proxy.ServiceNames;
import io.althing.agent.node.runtime.ContainerException;
import io.althing.agent.node.runtime.ContainerSpec;
import io.althing.agent.node.runtime.PodSandbox;
import io.althing.agent.node.runtime.PrivateView;
import io.althing.agent.node.runtime.Privileges;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.PodResources;
import io.althing.feature.kubernetes.object.Quantity;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// The state that the threads of one pod share: the pod object, its volumes, its assigned ports,
/// and the signal for changes.
final class PodSetup {
    private final PodHost host;
    private final Path directory;
    private final PodReferences references;
    private final HostAccess hostAccess;
    private final PodVolumes volumes;
    private final Wakeups wakeups = new Wakeups();
    private final AtomicLong changes = new AtomicLong();
    private volatile ObjectNode pod;
    private volatile @Nullable Path hosts;
    private volatile @Nullable PodSandbox sandbox;
    private volatile Optional<String> refusal = Optional.empty();
    private volatile Map<Integer, Integer> ports = Map.of();

    PodSetup(PodHost host, ObjectNode pod, Path directory) {
        this.host = host;
        this.pod = pod;
        this.directory = directory;
        this.references = new PodReferences(host, this::pod, this::address);
        this.hostAccess = new HostAccess(host, this::pod);
        this.volumes = new PodVolumes(
                directory.resolve("volumes"),
                references,
                hostAccess,
                host.runtime().isolates());
    }

    PodHost host() {
        return host;
    }

    Path directory() {
        return directory;
    }

    PodReferences references() {
        return references;
    }

    PodVolumes volumes() {
        return volumes;
    }

    Wakeups wakeups() {
        return wakeups;
    }

    /// Returns the latest version of the pod that the API has sent.
    ObjectNode pod() {
        return pod;
    }

    void update(ObjectNode current) {
        pod = current;
        changed();
    }

    Map<Integer, Integer> ports() {
        return ports;
    }

    boolean isIsolated() {
        return host.runtime().isolates();
    }

    /// Returns the sandbox, which exists after [#prepareNetwork].
    PodSandbox sandbox() {
        return Objects.requireNonNull(sandbox);
    }

    /// Returns whether [#address] is final.
    boolean hasAddress() {
        return sandbox != null || !isIsolated();
    }

    InetAddress address() {
        return sandbox instanceof PodSandbox own ? own.address().orElse(host.address()) : host.address();
    }

    /// Checks that the node may and can run the pod. Call it before anything is created for the pod.
    void admit() throws ContainerException {
        try {
            host.cluster().learnTeamOf(Metadata.namespace(pod));
        } catch (IOException e) {
            throw ContainerException.ofConfiguration("cannot find the team of the namespace: " + e.getMessage());
        }
        if (hostAccess.refusal().orElse(null) instanceof String why) {
            throw ContainerException.ofConfiguration(why);
        }
        host.runtime().admit(pod);
    }

    /// Creates the sandbox, the names and the ports. It can be repeated after a failure.
    void prepareNetwork() throws IOException {
        if (sandbox == null) {
            sandbox = host.runtime().open(pod);
        }
        for (JsonNode volume : pod.at("/spec/volumes")) {
            if (PodVolumes.isInMemory(volume)) {
                sandbox().keepInMemory(volumes.folderOf(volume), memoryBytesOf(volume));
            }
        }
        host.cluster().confine(pod, address());
        prepareNames();
        if (!isIsolated()) {
            ports = host.ports().assign(pod);
        }
    }

    /// Returns the capacity of a volume in memory, or 0 if the pod sets none. Together these volumes
    /// hold at most the pod's memory limit, because their files outlast the container that has paid for
    /// them. If their sizes add up to more, each gets its part of the limit.
    private long memoryBytesOf(JsonNode volume) {
        JsonNode spec = pod.path("spec");
        if (!PodResources.containers(spec).allMatch(each -> Quantity.units(each.at("/resources/limits/memory")) > 0)) {
            return Quantity.units(volume.at("/emptyDir/sizeLimit"));
        }
        long limit = PodResources.limits(spec).getOrDefault("memory", 0L);
        ToDoubleFunction<JsonNode> wanted = each -> {
            long size = Quantity.units(each.at("/emptyDir/sizeLimit"));
            return size > 0 ? Math.min(size, limit) : limit;
        };
        double sum = ObjectJson.stream(spec.path("volumes"))
                .filter(PodVolumes::isInMemory)
                .mapToDouble(wanted)
                .sum();
        return (long) Math.ceil(wanted.applyAsDouble(volume) * Math.min(1, limit / sum));
    }

    /// Returns the ports at which the pod's programs listen.
    List<Integer> listeningPorts() {
        return pod.path("spec").findValues("containerPort").stream()
                .map(each -> actualPort(each.asInt()))
                .toList();
    }

    void release() {
        host.ports().release(ports.values());
        host.cluster().release(pod);
        if (sandbox instanceof PodSandbox own) {
            own.close();
        }
    }

    /// Creates the pod's `/etc/hosts`, or warns that this node cannot provide it.
    private void prepareNames() throws IOException {
        String obstacle = host.cluster().obstacleToViews();
        if (obstacle.isEmpty()) {
            hosts = host.cluster().hostsOf(pod, address());
        } else {
            host.events()
                    .accept(NodeEvent.warning(
                            pod,
                            "",
                            "NoPodNamespaces",
                            "the names of Services do not resolve in this pod, its token is only in"
                                    + " $SERVICE_ACCOUNT_DIR, and a process that detaches can outlive the pod and"
                                    + " keep writing to its volumes, because "
                                    + obstacle));
        }
    }

    int actualPort(int containerPort) {
        return ports.getOrDefault(containerPort, containerPort);
    }

    /// Wakes all threads of the pod.
    void changed() {
        changes.incrementAndGet();
        wakeups.signal();
    }

    long changeCount() {
        return changes.get();
    }

    /// Returns the reason why the pod must not run, as found by the last [#checkProtections]; empty
    /// if it may run.
    Optional<String> refusal() {
        return refusal;
    }

    /// Checks again whether the pod needs a protection that the node cannot provide. The result can
    /// change at any time, because a NetworkPolicy can start or stop selecting the pod, and a new
    /// team can take over the pod's namespace.
    synchronized void checkProtections() {
        Optional<String> current = MissingProtections.refusal(
                        pod, host.networkPolicies().get(), host.ignoredProtections(), isIsolated())
                .or(hostAccess::refusal);
        if (!current.equals(refusal)) {
            refusal = current;
            changed();
        }
    }

    ContainerSpec resolve(JsonNode container) throws ContainerException {
        checkProtections();
        if (refusal.orElse(null) instanceof String why) {
            throw ContainerException.ofConfiguration(why);
        }
        String name = container.path("name").asText();
        Path root = directory.resolve("roots").resolve(name);
        var environment = new ContainerEnvironment(this, container, root);
        Map<String, ContainerSpec.Mount> mounts = new TreeMap<>();
        for (JsonNode mount : container.path("volumeMounts")) {
            String subPath = mount.path("subPath")
                    .asText(environment.expand(mount.path("subPathExpr").asText("")));
            try {
                mounts.put(mount.path("mountPath").asText(), volumes.mountOf(mount, subPath));
            } catch (IOException e) {
                throw ContainerException.ofConfiguration(
                        "failed to prepare volumeMount " + mount.path("name") + ": " + e);
            }
        }
        return new ContainerSpec(
                Metadata.uid(pod) + "_" + name,
                container,
                environment.expandAll(container.path("command")),
                environment.expandAll(container.path("args")),
                environment.variables(),
                container.path("workingDir").asText(""),
                root,
                mounts,
                Privileges.of(pod.path("spec"), container),
                hosts instanceof Path file
                        ? new PrivateView(
                                ServiceNames.hostnameOf(pod),
                                file,
                                mounts.get(PrivateView.ACCOUNT_PATH) instanceof ContainerSpec.Mount own
                                        ? own.source()
                                        : volumes.account(),
                                directory.resolve("views").resolve(name))
                        : null);
    }
}
